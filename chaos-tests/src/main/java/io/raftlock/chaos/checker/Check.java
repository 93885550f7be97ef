package io.raftlock.chaos.checker;

import java.util.List;

/** One property that must hold in every run. Has no state, so it can check any run. */
public abstract class Check {
    private final int invariant;
    private final String title;
    private final String description;
    private final String unit;

    /**
     * @param invariant its number in {@code docs/internals/chaos-checks.md}
     * @param title a few words
     * @param description what must hold, in one line
     * @param unit what the check examines, in the plural
     */
    Check(int invariant, String title, String description, String unit) {
        this.invariant = invariant;
        this.title = title;
        this.description = description;
        this.unit = unit;
    }

    public final int invariant() {
        return invariant;
    }

    public final String title() {
        return title;
    }

    public final String description() {
        return description;
    }

    /** Checks the whole run. */
    public final CheckResult run(Evidence evidence) {
        Findings findings = new Findings(invariant, unit);
        run(evidence, findings);
        return findings.result();
    }

    /** Returns the first violations. */
    final List<Violation> check(Evidence evidence) {
        return run(evidence).violations();
    }

    abstract void run(Evidence evidence, Findings findings);
}
