package io.raftlock.server.simulation;

import static io.raftlock.server.simulation.Violation.require;

import io.raftlock.client.Candidate;
import io.raftlock.client.FencingToken;
import io.raftlock.client.LeaderElection;
import io.raftlock.client.LeaderListener;
import io.raftlock.server.simulation.Beliefs.Belief;

import java.time.Duration;
import java.util.Optional;

/** Campaigns in an election for a while, with a listener or a task, resigns, and begins again. */
final class Candidacy implements LeaderListener {
    private final Program program;
    private final World world;
    private final Chance chance;
    private Call call;
    private Candidate candidate;
    private Belief leading;
    private boolean isElected;

    Candidacy(Program program) {
        this.program = program;
        world = program.world;
        chance = world.chance;
    }

    void begin() {
        if (program.isStopping()) {
            program.callerEnded();
            return;
        }
        boolean listens = chance.percent(50);
        Feature kind = listens ? Feature.LISTENING_LEADER : Feature.WORKING_LEADER;
        call = new Call(program, this, kind, chance.oneOf(world.locks));
        call.describe("candidate");
        call.limitHold(false);
        LeaderElection election = program.client.election(call.lock.name());
        candidate =
                listens
                        ? election.campaign(this, call.options)
                        : election.lead(this::work, call.options);
        program.later(
                chance.duration(10, 3_000), () -> program.onThread(this::resign, this::begin));
    }

    private void resign() {
        candidate.resign();
        require(!isElected, "a candidate has resigned, and still leads");
    }

    private void work(FencingToken token) {
        onElected(token);
        program.sleep(chance.duration(1, 1_000));
        onRevoked();
    }

    @Override
    public void onElected(FencingToken token) {
        require(!isElected, "a leader is elected again");
        isElected = true;
        if (candidate.isLeader()) {
            call.granted();
            leading =
                    world.beliefs.add(
                            call,
                            token.value(),
                            () ->
                                    Duration.ofNanos(
                                            candidate.token().equals(Optional.of(token)) ? 1 : 0));
        }
    }

    @Override
    public void onRevoked() {
        require(isElected, "a candidate is revoked that was not elected");
        isElected = false;
        if (leading != null) {
            leading.end();
        }
    }
}
