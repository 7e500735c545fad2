/*
 * Series numbers in the log of one region (docs/protocols/wal.md, sections 8 and 9). region.pml shows that
 * leaders follow each other by fences and that manifests do not go back; this model takes both as given.
 * It asserts that every replay resolves every number, and to the series that its leader meant.
 *
 *   record    one row. kind; e: epoch; s: which of two series the leader means; d, n: dictionary and number
 *   memory    one for each replica. ide, idd: the epoch and dictionary whose definitions it has;
 *             map: by number, the series plus one
 *   leader    ep; dict, next; fly: numbered records that are not applied; pos: applied up to there.
 *             Its records are sent[0..ns), of which the first nl have landed, at at[]
 *   frontend  fs: the series whose number it knows, plus one; fe, fd, fn: epoch, dictionary and number
 *   zombies   records of a failed producer. They land later, in any order, or never
 *   manifest  mF: flushed offset; mG: epoch in force there; cF, cG: the same of a version under way
 */
#define LMAX 5      /* records in the log */
#define ME 2        /* epochs */
#define NUM 2       /* numbers in a dictionary */
#define Q 2         /* records in flight */
#define NEND 2      /* flushes and truncates */

#define FENCE 1
#define DEFINES 2
#define USES 3
#define TRUNCATE 4

#define LEADER 0
#define REPLAY 1

typedef Record { byte kind, e, s, d, n };
Record log[LMAX], sent[Q], zombie[Q], r;
byte ll, ns, nl, at[Q];
byte ide[2], idd[2], map[2*NUM];
byte ep = 1, dict, next, fly, pos, ends;
bool leads = 1, flushing;
byte mF, mG = 1, cF, cG;
byte fs, fe, fd, fn;
byte i, j, x, inforce;      /* zero between events */

/* ---- the rules. Each -DV_... removes one of them */

/* a number stands alone only if its definition has been applied */
#ifdef V_SENTONLY
#define SENT(q, s_, n_) (ns > q && sent[q].kind == DEFINES && sent[q].d == dict && sent[q].s == s_ && sent[q].n == n_)
#define KNOWN(s_, n_) (APPLIED(s_, n_) || SENT(0, s_, n_))
#else
#define KNOWN(s_, n_) APPLIED(s_, n_)
#endif
#define APPLIED(s_, n_) (ISOF(LEADER, ep, dict) && map[n_] == s_ + 1)

/* a flush and a TRUNCATE wait for the numbered records in flight */
#ifdef V_FLUSHNOW
#define MAYFLUSH (1)
#else
#define MAYFLUSH (fly == 0)
#endif
#ifdef V_TRUNCATENOW
#define MAYTRUNCATE (1)
#else
#define MAYTRUNCATE (fly == 0)
#endif

/* ... and begin another dictionary */
#ifdef V_SAMEDICT
#define ENDDICT ends++; next = 0
#else
#define ENDDICT ends++; next = 0; dict++
#endif

/* a dictionary belongs to one epoch */
#ifdef V_ANYEPOCH
#define ISOF(m, e_, d_) (ide[m] != 0 && idd[m] == d_)
#else
#define ISOF(m, e_, d_) (ide[m] == e_ && idd[m] == d_)
#endif

/* a frontend's number holds only in its dictionary, and under its epoch */
#if defined(V_OLDDICT)
#define HOLDS (fe == ep)
#elif defined(V_OLDEPOCH)
#define HOLDS (fd == dict)
#else
#define HOLDS (fe == ep && fd == dict)
#endif

inline copy(to, from) { to.kind = from.kind; to.e = from.e; to.s = from.s; to.d = from.d; to.n = from.n }
inline clear(to) { to.kind = 0; to.e = 0; to.s = 0; to.d = 0; to.n = 0 }
inline unmap(m) { map[m*NUM] = 0; map[m*NUM + 1] = 0 }
inline empties(m) { unmap(m); ide[m] = 0; idd[m] = 0 }

inline applies(m, rec) {
  if :: rec.kind == TRUNCATE -> unmap(m)
     :: else ->
        if :: !ISOF(m, rec.e, rec.d) -> unmap(m); ide[m] = rec.e; idd[m] = rec.d :: else fi;
        if :: rec.kind == DEFINES -> assert(map[m*NUM + rec.n] == 0); map[m*NUM + rec.n] = rec.s + 1
           :: else -> assert(map[m*NUM + rec.n] == rec.s + 1) fi
  fi
}
inline replays(m, from, epoch) {
  empties(m); inforce = epoch; i = from;
  do :: i < ll -> if :: log[i].kind == FENCE -> inforce = log[i].e
                     :: log[i].kind != FENCE && log[i].e == inforce -> applies(m, log[i])
                     :: else fi; i++
     :: else -> break od; i = 0; inforce = 0
}
/* a node that opens the region now, and a follower that has read the log from its beginning */
inline recovers() { replays(REPLAY, mF, mG); replays(REPLAY, 0, 1); empties(REPLAY) }
inline lands(rec) { copy(log[ll], rec); ll++; recovers() }

inline sends(kind_, s_, n_) {
  sent[ns].kind = kind_; sent[ns].e = ep; sent[ns].s = s_; sent[ns].d = dict; sent[ns].n = n_; ns++;
  if :: kind_ != TRUNCATE -> fly++ :: else fi
}

#define MAYSEND (leads && ns < Q && ll + ns - nl < LMAX)
#define WRITES(s_) \
 :: d_step { MAYSEND && (KNOWN(s_, 0) || KNOWN(s_, 1)) -> \
    x = (KNOWN(s_, 0) -> 0 : 1); printf("the leader sends series %d as number %d\n", s_, x); \
    sends(USES, s_, x); x = 0 } \
 :: d_step { MAYSEND && !KNOWN(s_, 0) && !KNOWN(s_, 1) && next < NUM -> \
    printf("the leader defines series %d as number %d\n", s_, next); sends(DEFINES, s_, next); next++ }
#define ZOMBIE(z) \
 :: d_step { zombie[z].kind != 0 && ll < LMAX -> \
    printf("a record that nobody waits for lands at %d\n", ll); lands(zombie[z]); clear(zombie[z]) }

active proctype numbers() {
  do
  WRITES(0) WRITES(1) ZOMBIE(0) ZOMBIE(1)
  :: d_step { fs == 0 && leads && APPLIED(0, 0) ->
     printf("the frontend learns the number of series 0\n"); fs = 1; fe = ep; fd = dict; fn = 0 }
  :: d_step { fs != 0 && MAYSEND && HOLDS && ISOF(LEADER, ep, dict) && map[fn] != 0 ->
     printf("the leader takes the frontend's number %d\n", fn); sends(USES, fs - 1, fn) }
  :: d_step { MAYSEND && MAYTRUNCATE && ends < NEND ->
     printf("the leader sends a TRUNCATE\n"); ENDDICT; sends(TRUNCATE, 0, 0) }
  :: d_step { leads && nl < ns && ll < LMAX ->
     printf("the leader's next record lands at %d\n", ll); at[nl] = ll; lands(sent[nl]); nl++ }
  :: d_step { leads && nl > 0 ->
     printf("the leader applies the record at %d\n", at[0]); applies(LEADER, sent[0]); pos = at[0] + 1;
     if :: sent[0].kind != TRUNCATE -> fly-- :: else fi;
     copy(sent[0], sent[1]); clear(sent[1]); at[0] = at[1]; at[1] = 0; ns--; nl-- }
  :: d_step { leads && !flushing && MAYFLUSH && ends < NEND && pos > mF ->
     printf("the leader begins a flush up to %d\n", pos);
     ENDDICT; empties(LEADER); flushing = 1; cF = pos; cG = ep }
  :: d_step { flushing ->
     printf("the manifest has the flushed offset %d\n", cF);
     mF = cF; mG = cG; flushing = 0; cF = 0; cG = 0; recovers() }
  :: d_step { leads && zombie[0].kind == 0 && zombie[1].kind == 0 ->
     printf("the leader stops; its records in flight have an unknown outcome\n"); j = 0;
     do :: j < Q -> if :: j >= nl -> copy(zombie[j], sent[j]) :: else fi; clear(sent[j]); at[j] = 0; j++
        :: else -> break od; j = 0;
     leads = 0; ns = 0; nl = 0; fly = 0; dict = 0; next = 0; pos = 0; empties(LEADER) }
  :: d_step { !leads && ep < ME && ll < LMAX ->
     printf("the next leader claims the manifest, fences at %d and replays\n", ll);
     flushing = 0; cF = 0; cG = 0; ep++; r.kind = FENCE; r.e = ep; lands(r); clear(r);
     replays(LEADER, mF, mG); pos = ll; leads = 1 }
#ifdef S_NUMBERED
  :: d_step { mF > 0 && ll > mF && log[ll-1].kind == USES && log[ll-1].e == 2 -> assert(0) }
#endif
  od
}
