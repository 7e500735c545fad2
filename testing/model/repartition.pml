/*
 * Splits and merges (docs/protocols/repartition.md). region.pml shows that one region fails over without losing what it
 * has acknowledged; this model takes that as given. There are two series, a and b, and three versions of the rule:
 *
 *     rule 0: region 0 (a, b)   -split->   rule 1: regions 1 (a) and 2 (b)   -merge->   rule 2: region 3 (a, b)
 *
 *   rows      a set of the bits A and B, one row of each series, and DEL, which hides the A of older sets. A share is a mask
 *   keys      for each of two keys, the share in which its rows are applied
 *   stored    of a region. log: not flushed; own: its files; inh: inherited files, in the folders `from`, perhaps partial;
 *             keys, and ikeys of ancestors; pending; ending
 *   replica   role, node; ended; fly: the record in flight, of the batch flyb; behind: it is applied, but lies behind a fence;
 *             inmem: inh, from and ikeys of a pending child are in its memory only; marks: its claim says that it has ended
 *   metasrv   rule; state of the repartition that replaces the rule `old`; replied: what only its leader knows of the step
 *   switch    the instruction on its way. sw: how far; swok: regions that still have its epochs; swrows, swfrom, swkeys:
 *             what the parents in swfinal had
 *   frontend  known: its rule; todo: by batch, the rows without an acknowledgement; piece: by batch and region, those of
 *             this round; late: a request that nobody waits for
 *   history   landed: before any fence; acked
 *   scan      parts: 1 once it has begun, and the regions of its plan that it has not read; got
 */
#ifndef FIRST
#define FIRST 0     /* the rule at the beginning */
#endif
#ifndef LAST
#define LAST 2      /* ... and at the end */
#endif
#ifndef NFAULT
#define NFAULT 0    /* crashes of a datanode, lapsed leases and failed appends */
#endif
#ifndef NMS
#define NMS 1       /* changes of the metasrv leader */
#endif
/* -DREPEAT: the request has a client's key, and is sent twice. -DDELETES: both rows exist, and the request deletes A;
   regions flush at any time, and retired ones are deleted. -DSCAN: a scan in two parts. -DROWSONLY: only the
   assertions about rows, so that a variant shows the harm that it does */

#define A 1
#define B 2
#define DEL 4
#define ALL 7
#ifdef DELETES
#define ROWS DEL
#else
#define ROWS (A|B)
#endif
#define SHARE(r) (r == 1 -> A|DEL : (r == 2 -> B : ALL))
#define RULE(v) (v == 0 -> 1 : (v == 1 -> 6 : 8))
#define IN(r, set) ((set) >> (r) & 1)
#define PARENTS RULE(old)
#define CHILDREN RULE(old + 1)
#define OVER(newer, older) ((newer) | (older) & ~((newer) >> 2))

#define CLOSED 0
#define CLAIMING 1
#define LEADS 2
#define LAPSED 3    /* it leads without a lease */
#define STOPPED 4   /* the catalog still names it */

#define ENDED 1
#define SEALED 2

#define GATHERING 1
#define OPENING 2
#define SWITCHING 3
#define SETTLING 4
#define SPREADING 5
#define COMPLETED 6
#define ROLLEDBACK 7

#define SENT 1
#define WAITS 2

typedef Region {
  byte log, own, inh, from, keys, ikeys, ending, role, fly;
  bit partial, pending, node, ended, flyb, behind, inmem, marks
};
Region g[4];
byte rule = FIRST, old = FIRST, state = GATHERING, replied, retired, deleted;
byte sw, swok, swfinal, swrows, swfrom, swkeys;
byte known = FIRST, requests, todo[2], piece[8], late, later, lateb;
byte landed, acked, faults, leaders, parts, got;
byte i, x;                  /* zero between events */

#define R g[r]
#define LEADING(r) (g[r].role == LEADS || g[r].role == LAPSED)
#define HASENDED(r) (g[r].ended || g[r].ending)
#define FOLDERS(r) (g[r].from | (g[r].own -> 1 << r : 0))
#define FILES(r) ABOVE(g[r].own, g[r].inh)
#define EACH(set, body) i = 0; do :: i < 4 -> if :: IN(i, set) -> body :: else fi; i++ :: else -> break od; i = 0
#define WHERE(test) (test(0) | test(1) << 1 | test(2) << 2 | test(3) << 3)
#define ALLOF(set, test) (((set) & ~WHERE(test)) == 0)
#define LED(r) (g[r].role >= LEADS)
#define LEDBY0(r) (LED(r) && !g[r].node)
#define LEDBY1(r) (LED(r) && g[r].node)
#define TOGETHER(set) (ALLOF(set, LEDBY0) || ALLOF(set, LEDBY1))
#define MAYFAIL (faults < NFAULT && state < COMPLETED)
#define ISSEALED(r) (g[r].ending == SEALED)

/* ---- the rules. Each -DV_R... removes one of them */

/* a pending child serves nothing until it has its parents' rows and keys */
#ifdef V_RPENDING
#define AWAITS(r) (r > 0 && rule < (r + 1) / 2)
#else
#define AWAITS(r) (g[r].pending && !g[r].inmem)
#endif

/* an ended parent admits no write and serves no read */
#define SERVES(r) (g[r].role == LEADS && !AWAITS(r) && !HASENDED(r))
#ifdef V_RENDWRITE
#define ADMITS(r) (g[r].role == LEADS && !AWAITS(r))
#else
#define ADMITS(r) SERVES(r)
#endif
#ifdef V_RENDREAD
#define ANSWERS(r) (g[r].role == LEADS && !AWAITS(r))
#else
#define ANSWERS(r) SERVES(r)
#endif

/* every claim of a parent after Switching marks its manifest as ended */
#ifdef V_RCLAIM
#define MARKS(r) 0
#else
#define MARKS(r) (IN(r, PARENTS) && rule > old)
#endif

/* Switching is committed only while one datanode leads parents and children. The invariants hold with -DANYTIME too */
#ifdef ANYTIME
#define MAYSWITCH 1
#else
#define MAYSWITCH TOGETHER(PARENTS | CHILDREN)
#endif

/* a pending child does not flush */
#ifdef V_RFLUSH
#define MAYFLUSH(r) 1
#else
#define MAYFLUSH(r) (!g[r].pending)
#endif

/* a parent is final when nothing is in flight, and it has its lease afterwards */
#if defined(V_RINFLIGHT)
#define FINAL(r) (g[r].role == LEADS)
#elif defined(V_RLEASE)
#define FINAL(r) (LEADING(r) && (!g[r].fly || g[r].behind))
#else
#define FINAL(r) (g[r].role == LEADS && !g[r].fly)
#endif

/* a read of a partial file gets the share as a condition */
#ifdef V_RSHARE
#define VIEW(r) CONTENT(r)
#else
#define VIEW(r) (CONTENT(r) & (g[r].partial -> SHARE(r) : ALL))
#endif
#define CONTENT(r) ABOVE(OVER(g[r].log, g[r].own), g[r].inh)

/* a compaction sifts a partial file */
#ifdef V_RSIFT
#define SIFTED(r) ALL
#else
#define SIFTED(r) SHARE(r)
#endif

/* regions merge only without partial files */
#ifdef V_RPARTIAL
#define MAYGATHER(r) 1
#else
#define MAYGATHER(r) (old == 0 || !g[r].partial)
#endif

/* what a child writes has a greater version than what it inherits, whatever the offsets of the parent's log were */
#ifdef V_RVERSION
#define ABOVE(mine, inherited) OVER(inherited, mine)
#else
#define ABOVE(mine, inherited) OVER(mine, inherited)
#endif

/* a folder is deleted only if every live region answers that it lists no file there */
#ifdef V_RSWEEP
#define SPARES(q) (!LEADING(q) || !g[q].pending && !IN(r, g[q].from))
#else
#define SPARES(q) (LEADING(q) && !g[q].pending && !IN(r, g[q].from))
#endif

/* a child inherits keys, each with the share of its region */
#ifdef V_RKEYS
#define BEQUEATHS(r) 0
#else
#define BEQUEATHS(r) (g[r].keys | g[r].ikeys)
#endif
#ifdef V_RKEYSHARE
#define KEYED(r, b) (ALL << KEY(b))
#else
#define KEYED(r, b) (SHARE(r) << KEY(b))
#endif

/* the batches of a request are numbered through all regions. KEY is the place of a batch's key in a set of keys */
#ifdef V_RNUMBER
#define KEY(b) 0
#else
#define KEY(b) (3 * b)
#endif

/* under a client's key, rows are divided into batches before they are divided by region */
#if defined(REPEAT) && !defined(V_RUNCUT)
#define BYREGION 0
#else
#define BYREGION (known == 1)
#endif

/* a scan asks a successor for the old region's share only */
#ifdef V_RSCAN
#define ASKED(r) ALL
#else
#define ASKED(r) SHARE(r)
#endif

/* ---- one region: its leader, its part of the metasrv's steps, and the requests that reach it */

#define r _pid

/* what a read must return, and what it may */
#define MUST(r) (acked & ~(landed >> 2) & SHARE(r) & (A|B))
#define MAY(r) (landed & ~(acked >> 2) & SHARE(r))
#define ISRIGHT(r, rows) (!(MUST(r) & ~(rows)) && !((rows) & (A|B) & ~MAY(r)) && !(g[r].from & deleted))
#define TAKES(q) (q != r && (SHARE(q) & SHARE(r)) && g[q].role == LEADS && (SERVES(q) || g[q].fly))

inline forgets() { sw = 0; swok = 0; swfinal = 0; swrows = 0; swfrom = 0; swkeys = 0 }
/* a late request is kept only while it could still be appended */
inline drops() { late = 0; later = 0; lateb = 0 }
inline lands() {
  assert(!(landed & g[r].fly));     /* nothing is doubled */
  landed = landed | g[r].fly; g[r].log = OVER(g[r].fly, g[r].log);
  g[r].keys = g[r].keys | KEYED(r, g[r].flyb);
  if :: later == r && lateb == g[r].flyb -> drops() :: else fi; g[r].fly = 0; g[r].flyb = 0
}
inline acknowledges(b) {
  x = piece[4*b + r]; printf("region %d acknowledges the rows %d\n", r, x);
  assert(!(x & ~landed));           /* nothing is lost */
  acked = acked | x; todo[b] = todo[b] & ~x; piece[4*b + r] = 0; x = 0
}
/* ReplicaWriter.admit and InheritedWrites */
#define UNWRITTEN(b, rows) (R.keys >> KEY(b) & ALL -> 0 : rows & ~(R.ikeys >> KEY(b)))
inline appends(b, rows) {
  R.fly = UNWRITTEN(b, rows); R.flyb = (R.fly -> b : 0);
  printf("region %d gets the rows %d of batch %d, and appends %d\n", r, rows, b, R.fly)
}
/* a file needs no delete if the manifest lists no older one */
inline flushes() { R.own = OVER(R.log, R.own) & (R.own || R.inh && !R.pending -> ALL : A|B); R.log = 0 }
/* the replica loses its memory. Its record in flight may still land before the next fence */
inline stops(q) {
  g[q].role = STOPPED; g[q].ended = 0; swok = swok & ~(1 << q);
  if :: IN(q, PARENTS & ~swfinal) -> forgets() :: else fi;
  if :: g[q].inmem -> g[q].inmem = 0; g[q].inh = 0; g[q].from = 0; g[q].ikeys = 0; g[q].partial = 0 :: else fi
}
inline abandons(b, q) {
  if :: g[q].role != CLOSED && !g[q].ending && !(g[q].keys >> KEY(b) & ALL) -> late = piece[4*b + q]; later = q; lateb = b
     :: else fi;
  piece[4*b + q] = 0
}

#define BATCH(b) \
 :: d_step { piece[4*b + r] && ADMITS(r) && !R.fly -> \
    appends(b, piece[4*b + r]); if :: !R.fly -> acknowledges(b) :: else fi } \
 :: d_step { piece[4*b + r] && !IN(r, RULE(known)) -> \
    printf("the frontend finds region %d replaced\n", r); abandons(b, r) }

active [4] proctype region() {
  do
  BATCH(0) BATCH(1)
  :: d_step { late && later == r && ADMITS(r) && !R.fly ->
     printf("a late request arrives\n"); appends(lateb, late); drops() }
  :: d_step { R.fly && R.role == LEADS && piece[4*R.flyb + r] ->
     printf("region %d's record lands\n", r); i = R.flyb; lands(); acknowledges(i); i = 0 }
  :: d_step { R.fly && !R.behind -> printf("region %d's record lands, and no reply says so\n", r); lands() }
  :: d_step { R.fly && !R.behind && R.role == LAPSED ->
     printf("region %d applies a record that lies behind the next fence\n", r); R.behind = 1 }

  /* the invariants of every state */
  :: d_step { ANSWERS(r) && !ISRIGHT(r, VIEW(r)) ->
     x = VIEW(r) & (A|B); printf("region %d answers a read with the rows %d\n", r, x); assert(ISRIGHT(r, x)) }
#ifndef ROWSONLY
  :: d_step { SERVES(r) && WHERE(TAKES) -> printf("region %d is not alone in taking writes\n", r); assert(!WHERE(TAKES)) }
#endif

  /* faults and failover */
  :: d_step { MAYFAIL && R.role == LEADS -> printf("region %d's lease lapses\n", r); faults++; R.role = LAPSED }
  :: d_step { MAYFAIL && R.role == LEADS && R.fly -> printf("region %d's append fails\n", r); faults++; stops(r) }
  :: d_step { R.role >= LAPSED ->
     printf("region %d begins to fail over\n", r); stops(r);
     R.role = CLAIMING; R.marks = MARKS(r); R.node = !R.node; R.fly = 0; R.flyb = 0; R.behind = 0 }
  :: d_step { R.role == CLAIMING ->
     printf("node %d claims region %d and leads it\n", R.node, r);
     R.role = LEADS; R.ending = (R.marks && !R.ending -> ENDED : R.ending); R.marks = 0 }
  :: d_step { SERVES(r) && !R.fly && r == 2 &&
     (state == SPREADING && !replied && rule < LAST || state == GATHERING && R.node != g[1].node) ->
     printf("region 2 moves\n"); R.node = !R.node; replied = (state == SPREADING -> 4 : replied) }

  /* files */
  :: d_step { SERVES(r) && !R.pending && (R.from || R.partial) ->
     printf("region %d compacts its files\n", r);
     R.own = FILES(r) & SIFTED(r) & (A|B); R.inh = 0; R.from = 0; R.partial = 0 }
#ifdef DELETES
  :: d_step { R.role == LEADS && R.log && MAYFLUSH(r) -> printf("region %d flushes\n", r); flushes() }
  :: d_step { IN(r, retired & ~deleted) && ALLOF(RULE(rule), SPARES) ->
     printf("the folder of region %d is deleted\n", r); deleted = deleted | 1 << r }
#endif

  /* RepartitionHandler */
  :: d_step { state == GATHERING && IN(r, PARENTS & ~replied) && SERVES(r) && MAYGATHER(r) ->
     printf("parent %d flushes\n", r); flushes(); replied = replied | 1 << r }
  :: d_step { sw == WAITS && IN(r, PARENTS & swok & ~swfinal) && FINAL(r) ->
     printf("parent %d is final\n", r); swfinal = swfinal | 1 << r; swfrom = swfrom | FOLDERS(r);
     swrows = swrows | OVER((R.behind -> R.fly : 0), CONTENT(r));
     swkeys = swkeys | BEQUEATHS(r) | (R.behind -> KEYED(r, R.flyb) : 0) }
  :: d_step { sw == WAITS && swfinal == PARENTS && IN(r, CHILDREN & swok) && R.pending && !R.inmem ->
     printf("child %d goes on with its parents' memory\n", r);
     R.inmem = 1; R.inh = swrows; R.from = swfrom; R.ikeys = swkeys; R.partial = (old == 0) }
  :: d_step { state == SETTLING && IN(r, PARENTS & ~replied) && LEADING(r) && !HASENDED(r) ->
     printf("parent %d ends, to be sealed\n", r); R.ended = 1 }
  :: d_step { state == SETTLING && IN(r, PARENTS & ~replied) && HASENDED(r) && (ISSEALED(r) -> LEADING(r) : FINAL(r)) ->
     printf("parent %d is sealed\n", r);
     if :: !ISSEALED(r) -> flushes(); R.ending = SEALED :: else fi;
     if :: later == r -> drops() :: else fi; replied = replied | 1 << r }
  :: d_step { state == SETTLING && IN(r, CHILDREN & ~replied) && LEADING(r) && ALLOF(PARENTS, ISSEALED) ->
     printf("child %d inherits\n", r); replied = replied | 1 << r;
     if :: R.pending ->
           x = R.ikeys; R.inh = 0; R.from = 0; R.ikeys = 0;
           EACH(PARENTS, R.inh = R.inh | FILES(i); R.from = R.from | FOLDERS(i); R.ikeys = R.ikeys | BEQUEATHS(i));
#ifndef ROWSONLY
           assert(!R.inmem || x == R.ikeys);    /* `agreed` */
#endif
           x = 0; R.pending = 0; R.inmem = 0; R.partial = (old == 0 && R.from)
        :: else fi }

#ifdef SCAN
  :: d_step { r > 0 && IN(r, parts) && (known == 1 -> ANSWERS(r) : ANSWERS(3)) ->
     x = (known == 1 -> VIEW(r) : VIEW(3) & ASKED(r)); printf("the scan's part for region %d has the rows %d\n", r, x);
     assert(!(got & x)); got = got | x; x = 0; parts = parts & ~(1 << r);
     if :: parts == 1 -> assert(got == ROWS); got = 0 :: else fi }
#endif
  od
}
#undef r

/* ---- the frontend, the metasrv, and what concerns a whole datanode */

#define ISIDLE(b) (!(piece[4*b] | piece[4*b + 1] | piece[4*b + 2] | piece[4*b + 3]))
/* BatchRerouter: a round begins when all pieces of the last have ended */
#define ROUND(b) \
 :: d_step { todo[b] && ISIDLE(b) -> \
    printf("the frontend cuts batch %d by rule %d\n", b, known); EACH(RULE(known), piece[4*b + i] = todo[b] & SHARE(i)) }
#define CRASH(n) \
 :: d_step { MAYFAIL && (LEADSON(0, n) || LEADSON(1, n) || LEADSON(2, n) || LEADSON(3, n)) -> \
    printf("node %d crashes\n", n); faults++; EACH(15, if :: LEADSON(i, n) -> stops(i) :: else fi) }
#define LEADSON(r, n) (LEADING(r) && g[r].node == n)

inline begins() { requests++; todo[0] = ROWS & (BYREGION -> SHARE(1) : ALL); todo[1] = ROWS & ~todo[0] }
inline enters(next) { state = next; replied = 0 }
/* nothing reads a retired region any more, but for its files */
inline retires(set) {
  retired = retired | set;
  if :: IN(later, set) -> drops() :: else fi;
  EACH(set, g[i].role = CLOSED; g[i].node = 0; g[i].ended = 0; g[i].marks = 0; g[i].ending = 0; g[i].own = 0; g[i].inh = 0;
            g[i].from = 0; g[i].keys = 0; g[i].ikeys = 0)
}

active proctype cluster() {
  d_step {
    EACH(RULE(FIRST), g[i].role = LEADS; g[i].node = (i == 2));
#ifdef DELETES
    g[0].log = A|B; landed = A|B; acked = A|B
#endif
  };
  do
  :: d_step { requests == 0 -> printf("a request begins under rule %d\n", known); begins() }
#ifdef REPEAT
  :: d_step { requests == 1 ->
     printf("the client repeats its request under rule %d\n", known);
     EACH(15, if :: piece[i] -> abandons(0, i) :: else fi; piece[4 + i] = 0); begins() }
  :: d_step { requests == 1 && known > FIRST && !todo[0] && !todo[1] ->
     printf("the client repeats its request at a stale frontend\n"); known = FIRST; begins() }
#endif
  ROUND(0) ROUND(1)
  :: d_step { known < rule -> known++; printf("the frontend learns rule %d\n", known) }
#ifdef SCAN
  :: d_step { !parts && known == 1 && acked == ROWS && !todo[0] && !late ->
     printf("a scan begins under rule 1\n"); parts = 7 }
#endif

  :: d_step { state == COMPLETED && rule < LAST ->
     printf("metasrv: Gathering\n"); old = rule; enters(GATHERING) }
  :: d_step { state == GATHERING && replied == PARENTS && TOGETHER(PARENTS) ->
     printf("metasrv: Opening\n"); enters(OPENING);
     EACH(CHILDREN, g[i].role = CLAIMING; g[i].node = g[old].node; g[i].pending = 1) }
  :: d_step { state == GATHERING || state == OPENING ->
     printf("metasrv: RolledBack\n"); enters(ROLLEDBACK); retires(CHILDREN) }
  :: d_step { state == OPENING && MAYSWITCH -> printf("metasrv: Switching\n"); enters(SWITCHING); rule++ }
  :: d_step { state == SWITCHING && !replied && TOGETHER(PARENTS | CHILDREN) ->
     printf("the metasrv sends Switch\n"); forgets(); sw = SENT; swok = PARENTS | CHILDREN; replied = 1 }
  :: d_step { sw == SENT && ALLOF(PARENTS, LEADING) && !(PARENTS & ~swok) ->
     printf("the datanode ends the parents\n"); sw = WAITS; EACH(PARENTS, g[i].ended = 1) }
  :: d_step { state == SWITCHING -> printf("metasrv: Settling\n"); enters(SETTLING) }
  :: d_step { state == SETTLING && replied == (PARENTS | CHILDREN) ->
     printf("metasrv: Spreading\n"); enters(SPREADING); retires(PARENTS); forgets() }
  :: d_step { state == SPREADING -> printf("metasrv: Completed\n"); enters(COMPLETED) }
  :: d_step { leaders < NMS && replied -> printf("a new metasrv leader repeats the step\n"); leaders++; replied = 0 }
  CRASH(0) CRASH(1)

  /* nothing is stuck: when no event is left, the procedure has ended and all rows are acknowledged and can be read */
  :: timeout -> assert(state >= COMPLETED && (acked & ROWS) == ROWS && ALLOF(RULE(rule), SERVES)); break

#if defined(S_RGATHERING)       /* a merge waits for a partial file */
  :: d_step { state == GATHERING && old == 1 && g[1].partial && replied -> assert(0) }
#elif defined(S_ROPENING)       /* a parent fails over, and a child is open */
  :: d_step { state == OPENING && g[0].role == CLAIMING && g[1].role == LEADS -> assert(0) }
#elif defined(S_RSWITCHING)     /* a child appends what its parent has not, with the parent's rows in memory only */
  :: d_step { state == SWITCHING && g[3].inmem && g[3].fly == B && (g[1].log & A) && g[3].ikeys -> assert(0) }
#elif defined(S_RSETTLING)      /* a child has failed over with rows in its log, and waits */
  :: d_step { state == SETTLING && g[1].role == LEADS && g[1].log && AWAITS(1) && g[0].ending == ENDED -> assert(0) }
#elif defined(S_RSPREADING)     /* a repetition meets the key of a retired parent */
  :: d_step { state == SPREADING && old == 0 && requests == 2 && piece[2] && g[2].ikeys && SERVES(2) -> assert(0) }
#elif defined(S_RROLLEDBACK)    /* the parent goes on after a failover */
  :: d_step { state == ROLLEDBACK && g[1].pending && g[0].node && g[0].fly -> assert(0) }
#endif
  od
}
