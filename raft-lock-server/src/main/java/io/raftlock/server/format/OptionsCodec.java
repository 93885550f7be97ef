package io.raftlock.server.format;

import io.raftlock.codec.RecordCodec;
import io.raftlock.protocol.AcquireTerms;
import io.raftlock.protocol.ExtraTerm;
import io.raftlock.protocol.ExtraTerms;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes the acquire options added after format 1: a byte of flags, then the values of
 * the options that are present. Absent options take no space, which matters because there may be
 * millions of acquires. Most need only the byte of flags, as they set no option other than {@link
 * #UNTIMED}.
 */
final class OptionsCodec {
    private static final int MODE = 1;
    private static final int MIN_HOLD = 2;
    private static final int OTHER_LOCKS = 4;

    /** Set if the owner waits for the lock without a timeout. */
    private static final int UNTIMED = 8;

    private static final int CACHED = 16;

    /** Set if the acquire lists the cached locks that its owner is using while it waits. */
    private static final int IN_USE = 32;

    private static final int EXTRAS = 64;

    /** Stands for {@link ExtraTerms#MARKED}, which most acquires have. */
    private static final int MARKED = 128;

    private static final int FLAGS_BEFORE_CACHING = MODE | MIN_HOLD | OTHER_LOCKS | UNTIMED;

    private OptionsCodec() {}

    /**
     * The decoded options of an acquire. "Terms" are request options, unrelated to Raft terms.
     *
     * @param terms the options that each have their own flag
     * @param extras further options, encoded as pairs of a field number and a value
     */
    record Options(LockMode mode, AcquireTerms terms, ExtraTerms extras) {
        static final Options NONE = new Options(LockMode.MUTEX, AcquireTerms.NONE, ExtraTerms.NONE);
    }

    static void write(FieldWriter out, LockRequest lock, ExtraTerms extras) throws IOException {
        LockMode mode = lock.mode();
        AcquireTerms terms = lock.terms();
        boolean hasMode = !mode.equals(LockMode.MUTEX);
        int extrasFlag = extras.equals(ExtraTerms.MARKED) ? MARKED : extras.isEmpty() ? 0 : EXTRAS;
        out.writeByte(
                (hasMode ? MODE : 0)
                        | (terms.minHoldMillis() == 0 ? 0 : MIN_HOLD)
                        | (terms.others().isEmpty() ? 0 : OTHER_LOCKS)
                        | (terms.isUntimed() ? UNTIMED : 0)
                        | (terms.isCached() ? CACHED : 0)
                        | (terms.inUse().isEmpty() ? 0 : IN_USE)
                        | extrasFlag);
        if (hasMode) {
            out.writeByte(mode.kind().code());
            out.writeInt(mode.permits());
            out.writeInt(mode.limit());
        }
        if (terms.minHoldMillis() != 0) {
            out.writeLong(terms.minHoldMillis());
        }
        if (!terms.others().isEmpty()) {
            out.writeShort(terms.others().size());
            for (LockName name : terms.others()) {
                out.writeName(name);
            }
        }
        if (!terms.inUse().isEmpty()) {
            out.writeShort(terms.inUse().size());
            for (long number : terms.inUse()) {
                out.writeLong(number);
            }
        }
        if (extrasFlag == EXTRAS) {
            List<ExtraTerm> set = extras.options();
            out.writeByte(set.size());
            for (ExtraTerm term : set) {
                out.writeByte(term.field());
                out.writeLong(extras.get(term));
            }
        }
    }

    /** Reads options, rejecting the caching and extra options, which were added later. */
    static Options read(FieldReader in) throws IOException {
        return read(in, in.readByte(), FLAGS_BEFORE_CACHING);
    }

    static Options readWithCaching(FieldReader in) throws IOException {
        return readWithCaching(in, in.readByte());
    }

    /** Reads the options whose flags have already been read. */
    static Options readWithCaching(FieldReader in, int flags) throws IOException {
        if ((flags & (MARKED | EXTRAS)) == MARKED) {
            Options others = readWithCaching(in, flags & ~MARKED);
            return new Options(others.mode(), others.terms(), ExtraTerms.MARKED);
        }
        return read(in, flags, FLAGS_BEFORE_CACHING | CACHED | IN_USE | EXTRAS);
    }

    private static Options read(FieldReader in, int flags, int supportedFlags) throws IOException {
        if (flags > supportedFlags) {
            throw new UnreadableException("unknown options of an acquire: " + flags);
        }
        LockMode mode = (flags & MODE) == 0 ? LockMode.MUTEX : readMode(in);
        long minHoldMillis = (flags & MIN_HOLD) == 0 ? 0 : in.readLong();
        List<LockName> others =
                (flags & OTHER_LOCKS) == 0 ? List.of() : readList(in, FieldReader::readName);
        List<Long> inUse = (flags & IN_USE) == 0 ? List.of() : readList(in, FieldReader::readLong);
        return new Options(
                mode,
                AcquireTerms.of(minHoldMillis, others, (flags & UNTIMED) != 0)
                        .withCaching((flags & CACHED) != 0, inUse),
                (flags & EXTRAS) == 0 ? ExtraTerms.NONE : readExtras(in));
    }

    private static ExtraTerms readExtras(FieldReader in) throws IOException {
        ExtraTerms extras = ExtraTerms.NONE;
        for (int remaining = in.readByte(); remaining > 0; remaining--) {
            ExtraTerm term = ExtraTerm.find(in.readByte());
            if (term == null) {
                throw new UnreadableException("unknown term of an acquire");
            }
            extras = extras.with(term, in.readLong());
        }
        if (extras.isEmpty()) {
            // Older nodes reject the EXTRAS flag even with no values, and all nodes must agree.
            throw new UnreadableException("an acquire has the EXTRAS flag but no extra terms");
        }
        return extras;
    }

    private static LockMode readMode(FieldReader in) throws IOException {

        try {
            return new LockMode(
                    DiskCodec.DISK.read(in, LockMode.Kind.class), in.readCount(), in.readCount());
        } catch (IllegalArgumentException invalid) {
            throw new UnreadableException("invalid lock mode", invalid);
        }
    }

    private static <T> List<T> readList(
            FieldReader in, RecordCodec.Reader<FieldReader, T, IOException> reader)
            throws IOException {
        List<T> values = new ArrayList<>();
        for (int remaining = in.readShort(); remaining > 0; remaining--) {
            values.add(reader.read(in));
        }
        return values;
    }
}
