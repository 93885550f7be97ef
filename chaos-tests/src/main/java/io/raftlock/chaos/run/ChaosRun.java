package io.raftlock.chaos.run;

import io.raftlock.chaos.checker.FencedStoreCheck;
import io.raftlock.chaos.checker.HistoryComparison;
import io.raftlock.chaos.checker.Judgement;
import io.raftlock.chaos.checker.Verdict;
import io.raftlock.chaos.checker.Violation;
import io.raftlock.chaos.history.Disruptions;
import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.history.EventLog;
import io.raftlock.chaos.history.RunHistory;
import io.raftlock.chaos.host.Capabilities;
import io.raftlock.chaos.node.NodeProgram;
import io.raftlock.chaos.report.Progress;
import io.raftlock.chaos.report.Report;
import io.raftlock.chaos.schedule.Schedule;
import io.raftlock.chaos.schedule.Step;
import io.raftlock.chaos.store.FencedStore;
import io.raftlock.chaos.store.StoreDesk;
import io.raftlock.harness.cluster.Distribution;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** One run, from an empty folder to its report. */
public final class ChaosRun {
    /** Name of the schedule's file in the run's folder. */
    public static final String SCHEDULE = "schedule.json";

    static final String HISTORY = "history.jsonl";

    private final RunOptions options;
    private final Capabilities machine;
    private final PrintStream out;

    private ChaosRun(RunOptions options, Capabilities machine, PrintStream out) {
        this.options = options;
        this.machine = machine;
        this.out = out;
    }

    /** Returns the folder for the folders of runs. */
    public static Path defaultFolder() {
        return Path.of(System.getProperty("raftlock.chaos.folder", "target/chaos"))
                .toAbsolutePath()
                .normalize();
    }

    /**
     * The outcome of a run.
     *
     * @param broken numbers of the violated invariants
     * @param suspects steps that had begun by the time of the first violation
     * @param summary the reasons for the verdict, in a few lines
     */
    public record Result(
            Verdict verdict,
            Set<Integer> broken,
            List<Step> suspects,
            String summary,
            Totals totals) {
        public Result {
            suspects = List.copyOf(suspects);
        }
    }

    /**
     * Carries out a run and writes its report.
     *
     * @param machine capabilities of this machine
     * @param out for the progress
     * @throws IOException if a file cannot be written or a process cannot be started
     */
    public static Result run(RunOptions options, Capabilities machine, PrintStream out)
            throws IOException {
        Schedule possible =
                options.schedule().only(TestBed.possible(options.layout(), machine).kinds());
        return new ChaosRun(options.with(possible, options.folder()), machine, out).run();
    }

    /**
     * Judges an earlier run again, with the current checks.
     *
     * @param options with the folder of that run
     * @throws IOException if a file of the run is missing
     */
    public static Result judge(RunOptions options, Capabilities machine, PrintStream out)
            throws IOException {
        ChaosRun run = new ChaosRun(options, machine, out);
        return run.report(Judge.judge(run.options));
    }

    private Result run() throws IOException {
        Files.createDirectories(options.folder());
        options.schedule().write(options.folder().resolve(SCHEDULE));
        try (EventLog log = new EventLog(options.folder().resolve(HISTORY))) {
            Recorder recorder = new Recorder(log);
            recorder.accept(NodeComplaints.clocks());
            execute(recorder);
        }
        return report(Judge.judge(options));
    }

    private void execute(Recorder recorder) throws IOException {
        try (TestBed testBed =
                        TestBed.build(
                                options.layout(),
                                machine,
                                options.folder(),
                                RunProcesses.nodeNames(options.schedule()),
                                RunProcesses.clientNames(options.schedule()));
                StoreDesk store =
                        new StoreDesk(
                                new FencedStore(options.guarded(), System::nanoTime, recorder));
                RunProcesses processes =
                        new RunProcesses(
                                options.folder(),
                                testBed,
                                options.schedule(),
                                program(),
                                store,
                                recorder)) {
            Distribution earlier = options.earlierRelease();
            if (earlier != null) {
                processes.nodes().values().forEach(node -> node.beginWith(earlier));
            }
            Watchdog watchdog =
                    new Watchdog(
                            processes.nodes(), processes.watcher(), options.folder(), recorder);
            PhaseDurations durations =
                    options.sabotage().isEmpty()
                            ? options.durations()
                            : options.durations().sabotaged();
            Progress progress = new Progress(out, Driver.expected(options.schedule(), durations));
            Driver driver =
                    new Driver(
                            processes, options.schedule(), recorder, watchdog, progress, durations);
            StallMonitor stalls = StallMonitor.start(options.folder(), recorder);
            try {
                driver.run();
            } finally {
                stalls.stop();
            }
        }
    }

    private NodeProgram program() throws IOException {
        if (options.sabotage().isEmpty()) {
            return NodeProgram.built();
        }
        Path classes = Sabotage.folderOf(options.folder());
        Sabotage.compile(options.sabotage(), classes);
        return NodeProgram.built().patchedBy(classes);
    }

    private Result report(Judge.Outcome outcome) throws IOException {
        Judgement judgement = outcome.judgement();
        RunHistory history = outcome.evidence().history();
        Path report = options.folder().resolve(Report.FILE);
        Report.write(report, outcome.evidence(), judgement, facts(outcome));
        Totals totals = Totals.of(outcome.evidence());
        Set<Integer> broken = new TreeSet<>();
        judgement.violations().forEach(each -> broken.add(each.invariant()));
        return new Result(
                judgement.verdict(),
                broken,
                begun(history, firstNanos(judgement)),
                Summary.of(judgement, broken, history.stalls(), report)
                        + "\n  "
                        + Disruptions.of(history)
                        + "\n  "
                        + totals,
                totals);
    }

    private static long firstNanos(Judgement judgement) {
        return judgement.violations().stream()
                .filter(Violation::hasTime)
                .mapToLong(Violation::atNanos)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    private List<Step> begun(RunHistory history, long untilNanos) {
        return history.all(Event.FaultBegan.class)
                .filter(began -> began.atNanos() <= untilNanos)
                .map(began -> options.schedule().steps().get(began.step()))
                .toList();
    }

    private Map<String, String> facts(Judge.Outcome outcome) {
        Map<String, String> facts = new LinkedHashMap<>();
        facts.put("command to repeat it", "scripts/chaos " + options.arguments());
        facts.put("layout", options.layout().name());
        facts.put("nodes", Integer.toString(options.schedule().nodes()));
        facts.put("clients", String.join(", ", options.schedule().clients()));
        facts.put("TLS and users", options.schedule().tls() ? "yes" : "no");
        facts.put("load", options.schedule().loadPercent() + "%");
        facts.put("seed", Long.toString(options.schedule().seed()));
        facts.put("sabotage", options.sabotage().isEmpty() ? "none" : options.sabotage());
        facts.put("store", options.guarded() ? "checks tokens" : "accepts any token");
        facts.put(
                "updates lost by the store",
                Long.toString(FencedStoreCheck.lostUpdates(outcome.evidence().history())));
        facts.put("log entries", Long.toString(outcome.evidence().ledger().entries()));
        facts.put("lock history", HistoryComparison.count(outcome.evidence()).toString());
        facts.put("disruptions", Disruptions.of(outcome.evidence().history()).toString());
        facts.put("slowness factor", "%.2f".formatted(outcome.slowness()));
        facts.put("stalls of the machine", outcome.evidence().history().stalls().toString());
        facts.put("processors", Integer.toString(Runtime.getRuntime().availableProcessors()));
        facts.put("java", System.getProperty("java.version"));
        facts.put("kernel", System.getProperty("os.version"));
        TestBed.possible(options.layout(), machine)
                .missing()
                .forEach((kind, why) -> facts.put("without " + kind, why));
        return facts;
    }
}
