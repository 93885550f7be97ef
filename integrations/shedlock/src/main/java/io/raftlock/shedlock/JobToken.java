package io.raftlock.shedlock;

import io.raftlock.client.FencingToken;

import java.util.HashMap;
import java.util.Map;

/**
 * The token with which a thread took the lock of a job. It is kept by thread, not by name alone: a
 * job that has overrun its time must not see the token of the next run.
 */
final class JobToken {
    private static final ThreadLocal<Map<String, JobToken>> BY_NAME =
            ThreadLocal.withInitial(HashMap::new);

    private final FencingToken token;

    /** Another thread may unlock. */
    private volatile boolean hasEnded;

    private JobToken(FencingToken token) {
        this.token = token;
    }

    static JobToken begin(String name, FencingToken token) {
        forgetEnded();
        JobToken job = new JobToken(token);
        BY_NAME.get().put(name, job);
        return job;
    }

    static FencingToken ofThisThread(String name) {
        JobToken job = BY_NAME.get().get(name);
        forgetEnded();
        if (job == null || job.hasEnded) {
            throw new IllegalStateException(
                    "this thread is not running a job with the lock \"%s\"; use the name given in @SchedulerLock, on the job's thread"
                            .formatted(name));
        }
        return job.token;
    }

    void end() {
        hasEnded = true;
        forgetEnded();
    }

    private static void forgetEnded() {
        Map<String, JobToken> jobs = BY_NAME.get();
        jobs.values().removeIf(job -> job.hasEnded);
        if (jobs.isEmpty()) {
            BY_NAME.remove();
        }
    }
}
