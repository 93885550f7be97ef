package io.raftlock.chaos.net;

import io.raftlock.harness.cluster.ClassData;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Where a process runs, as far as the network is concerned. Hosts call each other by name.
 *
 * @param address that a server there binds to
 * @param hostsFile for {@code -Djdk.net.hosts.file}: how names of hosts resolve there
 * @param prefix of a command line that runs there, which may be empty; the process that it starts
 *     has the id of the program itself
 */
public record Host(String name, String address, Path hostsFile, List<String> prefix) {
    public Host {
        prefix = List.copyOf(prefix);
    }

    /** Returns the command that runs a class of this program's class path on the host. */
    public List<String> java(List<String> jvmFlags, Class<?> mainClass, List<String> arguments) {
        List<String> flags = new ArrayList<>(jvmFlags);
        flags.add(hostsFlag());
        List<String> command = new ArrayList<>(prefix);
        command.addAll(ClassData.java(flags, mainClass.getName(), arguments));
        return command;
    }

    /** Returns this host with an environment variable for the programs that run there. */
    public Host withVariable(String variable, String value) {
        List<String> longer = new ArrayList<>(prefix);
        longer.addAll(List.of("env", variable + "=" + value));
        return new Host(name, address, hostsFile, longer);
    }

    /** Returns the JVM flag by which programs on the host find the others by name. */
    public String hostsFlag() {
        return "-Djdk.net.hosts.file=" + hostsFile;
    }
}
