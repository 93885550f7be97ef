package io.raftlock.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlock.cli.run.JobControl;
import io.raftlock.cli.run.Launcher;
import io.raftlock.io.HostPort;
import io.raftlock.protocol.OneLine;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.backup.BackupException;
import io.raftlock.server.config.ConfigException;
import io.raftlock.server.config.PrintableText;
import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.wire.PeerResolver;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Collectors;

/** The entry point of the {@code raft-lock} program. */
@Command(
        name = "raft-lock",
        description = "A distributed lock service built on Raft, with fencing tokens.",
        mixinStandardHelpOptions = true,
        footer = {
            "  export RAFT_LOCK_ENDPOINTS=host1:7401,host2:7401,host3:7401",
            "  raft-lock status                      is the cluster healthy?",
            "  raft-lock locks                       what is held?",
            "  raft-lock graph                       who is blocking whom?",
            "  raft-lock history nightly             who held it, and how did that end?",
            "  raft-lock release nightly --force     release the lock of a hung job",
            "  raft-lock run nightly -- ./report.sh  run a command under a lock",
            "  raft-lock run --help                  each command has examples"
        },
        versionProvider = Main.Version.class)
public final class Main {

    /** The subcommands, in the order in which the help lists them. */
    private static final List<Class<?>> COMMANDS =
            List.of(
                    InitCommand.class,
                    BootstrapCommand.class,
                    ServerCommand.class,
                    StatusCommand.class,
                    CheckCommand.class,
                    LocksCommand.class,
                    LockCommand.class,
                    HolderCommand.class,
                    WatchCommand.class,
                    GraphCommand.class,
                    HistoryCommand.class,
                    TopCommand.class,
                    SessionsCommand.class,
                    StoredCommand.class,
                    RunCommand.class,
                    ReleaseCommand.class,
                    EndSessionCommand.class,
                    DeleteCommand.class,
                    TransferCommand.class,
                    FinalizeUpgradeCommand.class,
                    MembersCommand.class,
                    UsersCommand.class,
                    QuotasCommand.class,
                    BackupCommand.class,
                    InspectCommand.class,
                    RestoreCommand.class,
                    RecoverCommand.class,
                    CertsCommand.class,
                    CompletionCommand.class);

    private Main() {}

    public static void main(String[] args) {
        // Scripts parse the output, so its number format and encoding must not depend on the
        // locale.
        Locale.setDefault(Locale.ROOT);
        System.setErr(new PrintStream(new FileOutputStream(FileDescriptor.err), true, UTF_8));
        StandardOutput output = StandardOutput.install();
        // Netty would take a stack trace for a sample of its buffers, and wrap them, which slows
        // down all code that uses buffers. The tests turn this on again.
        System.getProperties().putIfAbsent("io.netty.leakDetection.level", "disabled");
        if (isCommand("server", args)) {
            QueuedAppender.install();
            // Pool buffers in chunks of 1 MiB instead of 4. Netty keeps two chunks per processor.
            System.getProperties().putIfAbsent("io.netty.allocator.maxOrder", "7");
        } else {
            // Redirect System.out, so that a Logback configuration meant for a node cannot mix log
            // lines into the command's result, which goes to StandardOutput.
            System.setOut(System.err);
            setUpForCommand();
        }
        // Shorten the JVM's DNS caching. This must happen before the first name is resolved.
        PeerResolver.forgetSoon();
        // Ignore the server name (SNI) in TLS handshakes: a node does not need it, and the JDK
        // rejects names that contain an underscore. The property affects the whole JVM, so an
        // embedded node must not set it.
        System.getProperties().putIfAbsent("jdk.tls.server.disableExtensions", "server_name");
        CommandLine program =
                commandLine(System.getenv(), Launcher::connect, args)
                        .setOut(new PrintWriter(StandardOutput.stream(), true, UTF_8))
                        .setErr(new PrintWriter(System.err, true, UTF_8));
        int code = program.execute(args);
        program.getOut().flush();
        System.exit(output.exitCode(code));
    }

    /** Speeds up a short-lived command by skipping initialization that only a node needs. */
    static void setUpForCommand() {
        CommandLog.install();
        Properties properties = System.getProperties();
        // Give Netty fixed values for generating channel ids. Otherwise it would scan the network
        // interfaces, and log a warning if it found none.
        properties.putIfAbsent("io.netty.machineId", "00:00:00:00:00:00");
        properties.putIfAbsent("io.netty.processId", "0");
        properties.putIfAbsent("io.netty.allocator.type", "unpooled");
    }

    /** Builds the picocli command line, with the subcommands that these arguments need. */
    static CommandLine commandLine(
            Map<String, String> environment, JobControl.Source controls, String... args) {
        CommandLine program =
                new CommandLine(new Main(), new Factory(environment, controls)) {
                    @Override
                    public ParseResult parseArgs(String... typed) {
                        try {
                            // In "run x -- curl -d @file", @file is an argument for curl.
                            return super.parseArgs(
                                    isCommand("run", typed) ? typed : Arguments.expandFiles(typed));
                        } catch (IOException | ConfigException unreadable) {
                            throw new ParameterException(this, unreadable.getMessage());
                        }
                    }
                };
        commandsFor(args).forEach(program::addSubcommand);
        program.registerConverter(String.class, Arguments::requireUtf8)
                .registerConverter(Path.class, argument -> Path.of(Arguments.requireUtf8(argument)))
                .registerConverter(Duration.class, Arguments::duration)
                .registerConverter(HostPort.class, Arguments::address)
                .registerConverter(SessionId.class, Arguments::sessionId)
                .setExecutionStrategy(Main::execute)
                .setExecutionExceptionHandler(
                        (failure, command, parsed) -> reportFailure(failure, command.getErr()))
                .setParameterExceptionHandler(Main::reportUsageError)
                .setExpandAtFiles(false);
        layOutHelp(program);
        return program;
    }

    private static int execute(ParseResult parseResult) {
        parseResult.asCommandLineList().forEach(Main::warnOfWildcards);
        return new CommandLine.RunLast().execute(parseResult);
    }

    /** Warns about an asterisk in a prefix. It is not an error, because names may contain one. */
    private static void warnOfWildcards(CommandLine command) {
        for (ArgSpec argument : command.getParseResult().matchedArgs()) {
            if (argument.paramLabel().equals("PREFIX")
                    && argument.getValue() instanceof String prefix
                    && prefix.contains("*")) {
                command.getErr()
                        .printf(
                                "raft-lock: prefixes have no wildcards, so %s matches only names with a literal *: did you mean %s?%n",
                                PrintableText.quoted(prefix),
                                PrintableText.quoted(prefix.substring(0, prefix.indexOf('*'))));
            }
        }
    }

    /**
     * Returns the subcommands to register: only the requested one if possible, because each adds to
     * the startup time.
     */
    private static List<Class<?>> commandsFor(String[] args) {
        for (Class<?> command : COMMANDS) {
            if (command != CompletionCommand.class
                    && isCommand(command.getAnnotation(Command.class).name(), args)) {
                return List.of(command);
            }
        }
        return COMMANDS;
    }

    private static boolean isCommand(String name, String[] args) {
        return args.length > 0 && args[0].equals(name);
    }

    private static void layOutHelp(CommandLine command) {
        command.getCommandSpec()
                .usageMessage()
                .abbreviateSynopsis(true)
                .footerHeading("%nExamples:%n");
        command.getSubcommands().values().forEach(Main::layOutHelp);
    }

    /**
     * Reports a usage error. Avoids the full help where possible, since it would push the error off
     * the screen.
     */
    private static int reportUsageError(ParameterException usageError, String[] args) {
        // Printing can block.
        Launcher.obeySignals();
        CommandLine command = usageError.getCommandLine();
        PrintWriter err = command.getErr();
        boolean isUnmatched = usageError instanceof UnmatchedArgumentException;
        Optional<String> correction =
                usageError instanceof UnmatchedArgumentException unmatched
                        ? correction(command, unmatched.getUnmatched(), args)
                        : Optional.empty();
        err.println("raft-lock: " + printable(correction.orElse(usageError.getMessage())));
        if (correction.isEmpty()) {
            UnmatchedArgumentException.printSuggestions(usageError, err);
        }
        if (isUnmatched || command.getSubcommands().isEmpty()) {
            err.printf(
                    "See \"%s --help\" for options and examples.%n",
                    command.getCommandSpec().qualifiedName());
        } else {
            command.usage(err);
        }
        return ExitCode.CANNOT_START;
    }

    /** Recognizes an option that precedes its command, or that was typed as a command. */
    private static Optional<String> correction(
            CommandLine command, List<String> unmatched, String[] args) {
        if (unmatched.isEmpty() || command.getSubcommands().isEmpty()) {
            return Optional.empty();
        }
        String word = unmatched.get(0).split("=", 2)[0];
        if (command.getCommandSpec().optionsMap().containsKey("--" + word)) {
            return Optional.of(
                    "\"%s\" is not a command: use %s --%s"
                            .formatted(word, command.getCommandSpec().qualifiedName(), word));
        }
        CommandLine intended = command;
        for (String argument : args) {
            intended = intended.getSubcommands().getOrDefault(argument, intended);
        }
        return intended.getCommandSpec().optionsMap().containsKey(word)
                ? Optional.of(
                        "put %s after the command: %s %s ..."
                                .formatted(word, intended.getCommandSpec().qualifiedName(), word))
                : Optional.empty();
    }

    /** Prints the failure of a command, and returns the exit code. */
    static int reportFailure(Exception failure, PrintWriter err) {
        if (failure instanceof ConfigException) {
            err.println("raft-lock: " + failure.getMessage());
            return ExitCode.CANNOT_START;
        }
        if (failure instanceof BackupException || failure instanceof NodeStartException) {
            return reportFailure(new CommandException(failure), err);
        }
        if (failure instanceof CommandException commandFailure) {
            err.println("raft-lock: " + printable(commandFailure.getMessage()));
            return commandFailure.exitCode();
        }
        err.println("raft-lock: internal error");
        failure.printStackTrace(err);
        return ExitCode.FATAL;
    }

    /**
     * Makes a message safe to print. This is necessary because an error message from the cluster
     * may contain client-supplied names.
     */
    private static String printable(@Nullable String message) {
        return String.valueOf(message).lines().map(OneLine::of).collect(Collectors.joining("\n"));
    }

    /** Creates commands and their options. */
    private record Factory(Map<String, String> environment, JobControl.Source controls)
            implements CommandLine.IFactory {
        @Override
        public <K> K create(Class<K> type) throws Exception {
            if (type == BootstrapCommand.class) {
                return type.cast(new BootstrapCommand(environment));
            }
            if (type == RunCommand.class) {
                return type.cast(new RunCommand(controls));
            }
            if (type == FoundingOptions.class) {
                return type.cast(new FoundingOptions(environment));
            }
            return type == ConnectionOptions.class
                    ? type.cast(new ConnectionOptions(environment))
                    : CommandLine.defaultFactory().create(type);
        }
    }

    static final class Version implements IVersionProvider {
        @Override
        public String[] getVersion() {
            String version = Main.class.getPackage().getImplementationVersion();
            return new String[] {"raft-lock " + (version == null ? "(not packaged)" : version)};
        }
    }
}
