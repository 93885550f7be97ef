package io.raftlock.harness.net;

import io.raftlock.harness.host.Cleanup;
import io.raftlock.harness.host.Leftover;
import io.raftlock.harness.host.Programs;
import io.raftlock.harness.host.Unchecked;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Network namespaces: one for each host, and one for the switch that connects them. They have no
 * way to the machine's own network until {@link #connectMachine} is called.
 *
 * @param network first three numbers of all addresses
 * @param switchNamespace that all packets pass through
 * @param ports by which the hosts are plugged in
 */
public record NetnsLayout(String network, String switchNamespace, Ports ports) {
    private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9]*");
    private static final int MAX_HOSTS = 250;
    private static final int MACHINE = 254;

    /** Makes the namespaces. */
    public static NetnsLayout create(Cleanup cleanup, String network, List<String> hosts) {
        if (hosts.size() > MAX_HOSTS) {
            throw new IllegalArgumentException("more than " + MAX_HOSTS + " hosts");
        }
        if (!hosts.stream().allMatch(host -> NAME.matcher(host).matches())) {
            throw new IllegalArgumentException("not all are words: " + hosts);
        }
        Map<String, Port> ports = new LinkedHashMap<>();
        for (String host : hosts) {
            int number = ports.size() + 1;
            ports.put(host, new Port(number, cleanup.namespace(host), network + "." + number));
        }
        NetnsLayout layout =
                new NetnsLayout(network, cleanup.namespace("switch"), new Ports(ports));
        layout.makeNamespaces();
        layout.plug();
        layout.ports.all().forEach(NetnsLayout::address);
        return layout;
    }

    /**
     * Returns the beginning of a command line that runs in a namespace. It is nsenter, for {@code
     * ip netns exec} makes a mount namespace too, which holds on to the disks of other nodes.
     */
    public static List<String> prefix(String namespace) {
        return List.of("nsenter", "--net=/run/netns/" + namespace);
    }

    /** Runs a program in a namespace and returns its output; it has to succeed. */
    public static String check(String namespace, List<String> command, String input) {
        List<String> line = new ArrayList<>(prefix(namespace));
        line.addAll(command);
        return Programs.check(line, input);
    }

    public List<String> namespaces() {
        List<String> all = new ArrayList<>(ports.all().stream().map(Port::namespace).toList());
        all.add(switchNamespace);
        return all;
    }

    /**
     * Plugs this machine's own network into the switch, so that programs outside the namespaces
     * reach the hosts.
     *
     * @throws IllegalStateException if the machine has such addresses already
     */
    public void connectMachine(Cleanup cleanup) {
        String all = network + ".0/24";
        if (!Programs.check(List.of("ip", "-o", "addr", "show", "to", all)).isBlank()) {
            throw new IllegalStateException("this machine has addresses in " + all);
        }
        String device = Cleanup.NAME_PREFIX + ProcessHandle.current().pid();
        cleanup.add(Leftover.device(device));
        String uplink =
                """
                link add %1$s type veth peer name uplink netns %2$s
                addr add %3$s.%4$d/24 dev %1$s
                link set %1$s up
                """
                        .formatted(device, switchNamespace, network, MACHINE);
        Programs.check(List.of("ip", "-batch", "-"), uplink);
        inSwitch("link set uplink master br0 up");
    }

    /** Cuts the cable between a host and the switch. */
    public void unplug(String host) {
        inSwitch("link set %s down".formatted(ports.of(host).device()));
    }

    /** Mends the cable between a host and the switch. */
    public void replug(String host) {
        inSwitch("link set %s up".formatted(ports.of(host).device()));
    }

    private void inSwitch(String line) {
        check(switchNamespace, List.of("ip", "-batch", "-"), line + "\n");
    }

    /** Writes the file by which programs on the hosts find each other. */
    public void writeHosts(Path file) {
        String lines =
                ports.byHost().entrySet().stream()
                        .map(entry -> entry.getValue().address() + " " + entry.getKey() + "\n")
                        .collect(Collectors.joining("", "127.0.0.1 localhost\n", ""));
        Unchecked.run(() -> Files.createDirectories(file.toAbsolutePath().getParent()));
        Unchecked.run(() -> Files.writeString(file, lines));
    }

    private void makeNamespaces() {
        String script =
                namespaces().stream()
                        .map(name -> "netns add " + name + "\n")
                        .collect(Collectors.joining());
        Programs.check(List.of("ip", "-batch", "-"), script);
    }

    private void plug() {
        String bridge =
                """
                link add br0 type bridge mcast_snooping 0
                link set br0 addrgenmode none up
                """;
        String links =
                ports.all().stream()
                        .map(
                                port ->
                                        """
                                        link add %1$s type veth peer name eth0 netns %2$s
                                        link set %1$s addrgenmode none master br0 up
                                        """
                                                .formatted(port.device(), port.namespace()))
                        .collect(Collectors.joining());
        check(switchNamespace, List.of("ip", "-batch", "-"), bridge + links);
    }

    private static void address(Port port) {
        String script =
                """
                link set lo up
                addr add %s/24 dev eth0
                link set eth0 addrgenmode none up
                """
                        .formatted(port.address());
        check(port.namespace(), List.of("ip", "-batch", "-"), script);
    }
}
