package io.raftlock.server.net;

import io.raftlock.protocol.Quota;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Right;
import io.raftlock.protocol.UserChange;

import java.util.Locale;
import java.util.Optional;

/** Describes administrative actions for the audit log. */
final class AuditText {
    private AuditText() {}

    static String of(Request.ForceRelease force) {
        return "freed \"%s\" by force (%s%s, %s)%s"
                .formatted(
                        force.name(),
                        force.token() == 0 ? "all holds" : "token " + force.token(),
                        force.session().equals(Request.ForceRelease.ANY_SESSION)
                                ? ""
                                : " of session " + force.session(),
                        force.graceMillis() == Request.ForceRelease.UNTIL_HEARD
                                ? "once the holder has heard"
                                : "grace " + force.graceMillis() + " ms",
                        because(force.reason()));
    }

    /**
     * Describes what a request to the {@link Administration} did, or returns empty if the request
     * is not audited.
     */
    static Optional<String> of(Request request, Response response) {
        if (request instanceof Request.ChangeMembership change
                && response instanceof Response.ChangeAccepted) {
            return Optional.of(change.change().toString());
        }
        // A backup is read in parts. Only the first request, whose backup id is 0, is audited.
        if (request instanceof Request.ReadBackup read
                && read.backup() == 0
                && response instanceof Response.BackupPart) {
            return Optional.of("read a backup");
        }
        if (request instanceof Request.TransferLeadership transfer
                && response instanceof Response.Done) {
            String successor =
                    transfer.memberId().isEmpty() ? "another member" : transfer.memberId();
            return Optional.of("transferred leadership to " + successor);
        }
        return Optional.empty();
    }

    static String of(Request.EndSession end) {
        return "ended the session "
                + end.session()
                + grace(end.graceMillis())
                + because(end.reason());
    }

    /** Formats an optional grace period as a suffix for an audit message. */
    static String grace(long millis) {
        return millis == Request.ForceRelease.UNTIL_HEARD ? "" : " (grace " + millis + " ms)";
    }

    /** Formats an optional reason as a suffix for an audit message. */
    static String because(String reason) {
        return reason.isEmpty() ? "" : ": " + reason;
    }

    static String of(Quota quota) {
        String description =
                "the quota of %s of the %s"
                                .formatted(quota.resource(), quota.scope())
                                .toLowerCase(Locale.ROOT)
                        + " \""
                        + quota.name()
                        + "\"";
        long limit = quota.most();
        return limit == Quota.UNLIMITED
                ? "removed " + description
                : "set " + description + " to " + limit;
    }

    static String of(UserChange change) {
        String user = " \"" + change.name() + "\"";
        return switch (change) {
            case UserChange.Grant grant -> "granted" + user + " " + of(grant.right());
            case UserChange.Revoke revoke -> "revoked from" + user + " " + of(revoke.right());
            case UserChange.Add _ -> "added the user" + user;
            case UserChange.Renew _ -> "renewed the secret of" + user;
            case UserChange.Remove _ -> "removed the user" + user;
        };
    }

    private static String of(Right right) {
        return right.action().toString().toLowerCase(Locale.ROOT) + " \"" + right.prefix() + "\"";
    }
}
