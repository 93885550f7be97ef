package io.raftlock.server.net;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Knows one admin secret, and accepts every change. */
final class FakeAdministration implements Administration {
    static final String ADMIN_SECRET = "only for tests";

    final List<Response.MemberView> members = new ArrayList<>();

    @Override
    public Response.@Nullable Refused objectionTo(String adminSecret) {
        return adminSecret.equals(ADMIN_SECRET)
                ? null
                : new Response.Refused(ErrorCode.DENIED, "not the admin-secret");
    }

    @Override
    public void handle(Request request, Consumer<Response> answer) {
        answer.accept(
                request instanceof Request.DescribeCluster
                        ? new Response.ClusterView("id", members)
                        : new Response.ChangeAccepted(1));
    }
}
