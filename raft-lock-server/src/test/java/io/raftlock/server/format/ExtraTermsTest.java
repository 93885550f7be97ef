package io.raftlock.server.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.raftlock.harness.mutation.SourceChange;
import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.ExtraTerm;
import io.raftlock.protocol.ExtraTerms;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.MessageCodec;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Entry;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.steps.CountingLoader;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;

/** Loads the product once more with one further constant in {@link ExtraTerm}. */
class ExtraTermsTest {
    private static final HexFormat HEX = HexFormat.of();

    @Test
    void aNewTermReachesTheSnapshotAndNodesWithoutItReadNoAcquire() throws Exception {
        SourceChange term =
                new SourceChange(
                        "../../../../../../../raft-lock-client/src/main/java/io/raftlock/protocol/ExtraTerm",
                        List.of("HAND_OFF(128, 6)", "HAND_OFF(128, 6), SAMPLE(255, 6)"));
        List<String> bytes =
                new CountingLoader(term.compiled(Path.of("src", "main", "java")))
                        .findings(ExtraTermsTest.class, "carry", "SAMPLE");

        ByteBuf frame = Unpooled.wrappedBuffer(HEX.parseHex(bytes.get(0)));
        assertThat(MessageCodec.decodeRequest(frame).unsupportedField()).isEqualTo(255);
        assertThat(decode(HEX.parseHex(bytes.get(1))).commands())
                .containsExactly(new Command.Malformed());
    }

    /** Takes an acquire with the term into a snapshot, and returns its frame and its entry. */
    static List<String> carry(String term) throws Exception {
        LockStateMachine machine = new LockStateMachine();
        Command open =
                new Command.OpenSession(
                        new SessionSecret(1, 2), 9_000, new ClientMetadata("", "", 0));
        Entry start = new Entry(0, List.of(open, new Command.RaiseFormat(Formats.NEWEST)));
        SessionId session =
                ((Outcome.SessionOpened) machine.apply(1, start).outcomes().get(0)).session();
        ExtraTerms extras = ExtraTerms.NONE.with(ExtraTerm.valueOf(term), 42);
        LockRequest lock = new LockRequest(new LockName("a"), 1, 0, "");
        Request sent = extras.addTo(new Request.Acquire(session, 1, 0, true, lock));

        ByteBuf frame = Unpooled.buffer();
        MessageCodec.encode(new RequestFrame(0, 1, sent), frame);
        Request received = MessageCodec.decodeRequest(frame.duplicate()).request();
        assertThat(received).isEqualTo(sent);

        byte[] entry =
                EntryCodec.encode(new Entry(0, List.of(Command.of((Request.Numbered) received))));
        assertThat(entry[0]).as("format").isEqualTo((byte) 6);
        machine.apply(2, decode(entry));

        ByteArrayOutputStream saved = new ByteArrayOutputStream();
        SnapshotCodec.write(machine.snapshot(), saved);
        Snapshot read =
                SnapshotCodec.read(new ByteArrayInputStream(saved.toByteArray()), Formats.NEWEST);
        assertThat(read.locks().get(0).hold().claim().extras()).isEqualTo(extras);
        return List.of(HEX.formatHex(frame.array(), 0, frame.writerIndex()), HEX.formatHex(entry));
    }

    private static Entry decode(byte[] entry) {
        return EntryCodec.decode(ByteBuffer.wrap(entry), Formats.NEWEST);
    }
}
