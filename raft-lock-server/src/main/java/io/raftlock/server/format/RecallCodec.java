package io.raftlock.server.format;

import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Recall;

import java.io.IOException;

/** Recalls as bytes, and the commands for cached locks and forced release. */
final class RecallCodec {
    private RecallCodec() {}

    static void write(FieldWriter out, Request.RenewTokens renew) throws IOException {
        CommandCodec.writeNumbered(out, renew);
        out.writeName(renew.name());
        out.writeLong(renew.owner());
        out.writeLong(renew.token());
    }

    static Command readRenewTokens(FieldReader in) throws IOException {
        return Command.of(
                new Request.RenewTokens(
                        CommandCodec.readSession(in),
                        in.readLong(),
                        in.readLong(),
                        in.readName(),
                        in.readLong(),
                        in.readLong()));
    }

    static void write(FieldWriter out, Command.ForceRelease force) throws IOException {
        out.writeName(force.name());
        out.writeLong(force.token());
        out.writeLong(force.graceMillis());
        out.writeText(force.reason());
        if (force.kind() == Command.Kind.FORCE_RELEASE_OF_SESSION) {
            out.writeLong(force.session().value());
        }
    }

    static Command readForceRelease(FieldReader in, boolean hasSession) throws IOException {
        return new Command.ForceRelease(
                in.readName(),
                in.readLong(),
                in.readLong(),
                in.readText(),
                new SessionId(hasSession ? in.readLong() : 0));
    }

    static void write(FieldWriter out, Recall recall) throws IOException {
        out.writeLong(recall.number());
        out.writeLong(recall.token());
        out.writeLong(recall.graceEndMillis());
        out.writeBoolean(recall.isEnforced());
    }

    static Recall readRecall(FieldReader in) throws IOException {
        return new Recall(in.readLong(), in.readLong(), in.readLong(), in.readBoolean());
    }
}
