package terrane.engine.manifest;

import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.repartition.Ancestry;
import terrane.core.repartition.RepartitionCodec;
import terrane.core.wal.InheritedKeys;

import java.util.List;
import java.util.Optional;

/// What a manifest says of splits and merges: `docs/protocols/repartition.md`.
///
/// @param ancestry the repartition that has made the region
/// @param isPending whether the manifest still lacks the files and keys of the parents
public record Lineage(
        Optional<Ancestry> ancestry, boolean isPending, InheritedKeys keys, Ending ending) {
    /// Of a region that was created with its table, and is not being replaced.
    public static final Lineage NONE =
            new Lineage(Optional.empty(), false, InheritedKeys.NONE, Ending.NONE);

    /// How far a parent is. The order is part of the form.
    public enum Ending {
        NONE,

        /// It serves nothing any more. Its log may have rows that no file has.
        ENDED,

        /// Its files and keys are complete, and never change again.
        SEALED
    }

    /// Of the first manifest of a child.
    public static Lineage pending(Ancestry ancestry) {
        return new Lineage(Optional.of(ancestry), true, InheritedKeys.NONE, Ending.NONE);
    }

    /// With the keys of the parents, or with those of them that are still remembered.
    public Lineage with(InheritedKeys inherited) {
        return new Lineage(ancestry, false, inherited, ending);
    }

    /// At least so far.
    public Lineage with(Ending next) {
        return next.compareTo(ending) > 0 ? new Lineage(ancestry, isPending, keys, next) : this;
    }

    void encode(ByteWriter out) {
        keys.encode(out.optional(ancestry, RepartitionCodec::ancestry).bool(isPending));
        out.u8(List.of(Ending.values()).indexOf(ending));
    }

    static Lineage decode(ByteReader in) {
        var ancestry = in.optional(RepartitionCodec::ancestry);
        boolean isPending = in.bool();
        var keys = InheritedKeys.decode(in);
        int ending = in.u8();
        if (ending >= Ending.values().length || (isPending && ancestry.isEmpty())) {
            throw in.corrupt("lineage of a region");
        }
        return new Lineage(ancestry, isPending, keys, Ending.values()[ending]);
    }
}
