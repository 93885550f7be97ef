package io.raftlock.server.redis;

import io.raftlock.io.HostPort;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Handles one connection's Sentinel commands, with which a client discovers and tracks the {@link
 * Master}. These commands need no authentication, because Redis clients do not send their usual
 * credentials to a Sentinel.
 */
final class Sentinel {
    private static final String SWITCH_MASTER = "+switch-master";
    private static final int MAX_CHANNELS = 16;
    private static final int MAX_CHANNEL_BYTES = 64;

    /**
     * The cluster as it is presented to Sentinel clients. Shared by all connections.
     *
     * @param name the master's name as UTF-8 bytes, each stored in one {@code char}
     */
    record Service(String name, int otherNodes, Master master, OtherSentinels others) {}

    private final Service service;
    private final Runnable onPoll;
    private final Set<String> channels = new LinkedHashSet<>();
    private final Set<String> patterns = new LinkedHashSet<>();

    /** The master address last known to this connection. */
    private @Nullable HostPort lastReportedMaster;

    /**
     * Creates the handler.
     *
     * @param onPoll called when the client asks for the master's address
     */
    Sentinel(Service service, Runnable onPoll) {
        this.onPoll = onPoll;
        this.service = service;
    }

    boolean isSubscribed() {
        return !channels.isEmpty() || !patterns.isEmpty();
    }

    Task command(List<String> words) {
        Words.requireCount(words, 2, 3);
        String subcommand = Words.upper(words.get(1));
        return switch (subcommand) {
            case "MASTERS" -> withMaster(master -> new Reply.Array(List.of(describe(master))));
            case "MASTER" -> {
                requireName(words);
                yield withMaster(this::describe);
            }
            case "GET-MASTER-ADDR-BY-NAME" -> {
                requireName(words);
                onPoll.run();
                yield withMaster(master -> new Reply.Array(bulks(master.host(), port(master))));
            }
            case "SENTINELS" -> {
                requireName(words);
                yield Task.exclusive(
                        () -> service.others().await().thenApply(Sentinel::describeAll));
            }
            case "REPLICAS", "SLAVES" -> {
                requireName(words);
                yield Task.done(new Reply.Array(List.of()));
            }
            default ->
                    throw new Refusal(
                            "ERR unknown subcommand '%s': SENTINEL only names the master here"
                                    .formatted(Words.excerpt(subcommand)));
        };
    }

    private void requireName(List<String> words) {
        Words.requireCount(words, 3, 3);
        if (!words.get(2).equals(service.name())) {
            throw Refusal.byPolicy(
                    "there is no master named '%s': use the name of the cluster, '%s'"
                            .formatted(Words.excerpt(words.get(2)), Words.excerpt(service.name())));
        }
    }

    private Task withMaster(Function<HostPort, Reply> reply) {
        return Task.exclusive(
                () ->
                        service.master()
                                .await()
                                .thenApply(
                                        master -> {
                                            lastReportedMaster =
                                                    isSubscribed() ? lastReportedMaster : master;
                                            return reply.apply(master);
                                        }));
    }

    private static Reply describeAll(List<HostPort> sentinels) {
        List<Reply> descriptions = new ArrayList<>();
        for (HostPort each : sentinels) {
            List<Reply> fields = new ArrayList<>(bulks("name", each.toString()));
            fields.addAll(bulks("ip", each.host(), "port", port(each), "flags", "sentinel"));
            descriptions.add(new Reply.Pairs(fields));
        }
        return new Reply.Array(descriptions);
    }

    private Reply describe(HostPort master) {
        List<Reply> fields = new ArrayList<>();
        fields.addAll(bulks("name", service.name(), "ip", master.host(), "port", port(master)));
        fields.addAll(bulks("flags", "master", "num-slaves", "0"));
        fields.addAll(bulks("num-other-sentinels", Integer.toString(service.otherNodes())));
        return new Reply.Pairs(fields);
    }

    /**
     * Handles SUBSCRIBE and PSUBSCRIBE. Only Sentinel event channels exist; their names start with
     * + or -. The only wildcard is a final asterisk.
     */
    Task subscribe(List<String> words, Runnable onSubscribed) {
        Words.requireCount(words, 2, Integer.MAX_VALUE);
        List<String> channelsToAdd = words.subList(1, words.size());
        String kind = words.get(0).toLowerCase(Locale.ROOT);
        boolean isPattern = kind.equals("psubscribe");
        Set<String> subscribed = isPattern ? patterns : channels;
        if (!channelsToAdd.stream()
                        .allMatch(isPattern ? Sentinel::isEventPattern : Sentinel::isEventChannel)
                || Stream.concat(subscribed.stream(), channelsToAdd.stream()).distinct().count()
                        > MAX_CHANNELS) {
            throw Refusal.notALockCommand(words.get(0));
        }
        return Task.exclusive(
                () -> {
                    List<Reply> confirmations = new ArrayList<>();
                    for (String channel : channelsToAdd) {
                        subscribed.add(channel);
                        confirmations.add(confirmation(kind, new Reply.Bulk(channel)));
                    }
                    onSubscribed.run();
                    return CompletableFuture.completedFuture(new Reply.Several(confirmations));
                });
    }

    private static boolean isEventChannel(String channel) {
        return (channel.startsWith("+") || channel.startsWith("-"))
                && channel.length() <= MAX_CHANNEL_BYTES;
    }

    private static boolean isEventPattern(String pattern) {
        return pattern.equals("*") || (isEventChannel(pattern) && pattern.matches("[-+a-z]+[*]?"));
    }

    private static boolean matchesSwitch(String pattern) {
        return pattern.endsWith("*")
                ? SWITCH_MASTER.startsWith(pattern.substring(0, pattern.length() - 1))
                : SWITCH_MASTER.equals(pattern);
    }

    Task unsubscribe(List<String> words) {
        String kind = words.get(0).toLowerCase(Locale.ROOT);
        Set<String> subscribed = kind.equals("punsubscribe") ? patterns : channels;
        List<String> channelsToRemove =
                words.size() == 1 ? List.copyOf(subscribed) : words.subList(1, words.size());
        List<Reply> confirmations = new ArrayList<>();
        for (String channel : channelsToRemove) {
            subscribed.remove(channel);
            confirmations.add(confirmation(kind, new Reply.Bulk(channel)));
        }
        return Task.done(
                channelsToRemove.isEmpty()
                        ? confirmation(kind, Reply.NIL)
                        : new Reply.Several(confirmations));
    }

    private Reply confirmation(String kind, Reply channel) {
        return new Reply.Push(
                List.of(
                        new Reply.Bulk(kind),
                        channel,
                        new Reply.Int((long) channels.size() + patterns.size())));
    }

    /**
     * Returns the message to publish if the master has changed, or null. This includes a change
     * after the client asked for the master but before it subscribed.
     */
    @Nullable Reply switchMessage(HostPort master) {
        HostPort oldMaster = lastReportedMaster;
        if (master.equals(oldMaster)
                || !(channels.contains(SWITCH_MASTER)
                        || patterns.stream().anyMatch(Sentinel::matchesSwitch))) {
            return null;
        }
        lastReportedMaster = master;
        if (oldMaster == null) {
            return null;
        }
        String change =
                String.join(
                        " ",
                        service.name(),
                        oldMaster.host(),
                        port(oldMaster),
                        master.host(),
                        port(master));
        List<Reply> messages = new ArrayList<>();
        if (channels.contains(SWITCH_MASTER)) {
            messages.add(new Reply.Push(bulks("message", SWITCH_MASTER, change)));
        }
        for (String pattern : patterns) {
            if (matchesSwitch(pattern)) {
                messages.add(new Reply.Push(bulks("pmessage", pattern, SWITCH_MASTER, change)));
            }
        }
        return new Reply.Several(messages);
    }

    private static String port(HostPort address) {
        return Integer.toString(address.port());
    }

    private static List<Reply> bulks(String... words) {
        return Stream.of(words).<Reply>map(Reply.Bulk::new).toList();
    }
}
