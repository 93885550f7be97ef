package io.raftlock.cli;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.raftlock.protocol.Quota;
import io.raftlock.protocol.QuotaUsage;
import io.raftlock.server.config.PrintableText;

import java.util.List;

/** Renders quotas and their usage as a table or as JSON. */
record QuotaList(List<QuotaUsage> quotas) {
    /** Returns the quotas with the same scope, name and resource as the given one. */
    QuotaList matching(Quota other) {
        return new QuotaList(
                quotas.stream().filter(each -> equalsIgnoringLimit(each.quota(), other)).toList());
    }

    private static boolean equalsIgnoringLimit(Quota one, Quota other) {

        return one.equals(new Quota(other.scope(), other.name(), other.resource(), one.most()));
    }

    List<String> table() {
        if (quotas.isEmpty()) {
            return List.of("there are no quotas");
        }
        TextTable table =
                new TextTable(
                        List.of("FOR", "RESOURCE", "USED", "LIMIT"), List.of("USED", "LIMIT"));
        for (QuotaUsage usage : quotas) {
            Quota quota = usage.quota();

            table.add(
                    List.of(
                            subject(quota),
                            LockText.word(quota.resource()),
                            isPerClient(quota) ? "-" : String.valueOf(usage.used()),
                            String.valueOf(quota.most())));
        }
        return table.lines();
    }

    ObjectNode json() {
        ObjectNode root = JsonText.object();
        ArrayNode array = root.putArray("quotas");
        for (QuotaUsage usage : quotas) {
            Quota quota = usage.quota();

            array.addObject()
                    .put("scope", LockText.word(quota.scope()))
                    .put("name", quota.name())
                    .put("resource", LockText.word(quota.resource()))
                    .put("used", isPerClient(quota) ? null : Integer.valueOf(usage.used()))
                    .put("limit", quota.most());
        }
        return root;
    }

    /** Describes the clients or locks to which the quota applies. */
    static String subject(Quota quota) {
        if (quota.name().isEmpty()) {
            return isPerClient(quota) ? "each client" : "all locks";
        }
        return LockText.word(quota.scope()) + " " + PrintableText.quoted(quota.name());
    }

    /** Whether the quota applies separately to each client that has no such quota of its own. */
    private static boolean isPerClient(Quota quota) {
        return quota.scope() == Quota.Scope.CLIENT && quota.name().isEmpty();
    }
}
