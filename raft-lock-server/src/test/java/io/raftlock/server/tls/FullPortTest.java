package io.raftlock.server.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.Response;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

import javax.net.ssl.SSLContext;

/** Strangers from a second loopback address take all connections of a port. */
@EnabledOnOs(OS.LINUX)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class FullPortTest {
    private static final int CLIENT_CONNECTIONS = 8;
    private static final int MORE_THAN_ANY_PORT_TAKES = 300;

    private static LocalNodes node;
    private static Bystander bystander;

    private final List<RawCaller> strangers = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        node =
                new LocalNodes(
                        1, "required", "limits: {connections: %d}".formatted(CLIENT_CONNECTIONS));
        node.addUser("ops");
        bystander = new Bystander(node, "ops", 0);
    }

    @AfterEach
    void nobodyElseHasNoticed() throws IOException {
        for (RawCaller stranger : strangers) {
            stranger.close();
        }
        bystander.requireUndisturbed();
    }

    @AfterAll
    static void stop() throws IOException {
        bystander.close();
        node.close();
    }

    private RawCaller stranger(Port port) throws IOException {
        RawCaller stranger =
                RawCaller.on(
                        new Socket(
                                RawCaller.HOST,
                                node.port(0, port),
                                InetAddress.getByName("127.0.0.2"),
                                0));
        strangers.add(stranger);
        return stranger;
    }

    @ParameterizedTest
    @EnumSource
    void silentCallersLockNobodyOut(Port port) throws Exception {
        TrialFiles files = node.files();
        SSLContext tls =
                files.context(
                        port == Port.RAFT ? files.node(TrialFiles.TOMORROW) : files.user("ops"));
        for (int count = 0; count < MORE_THAN_ANY_PORT_TAKES; count++) {
            stranger(port);
        }
        try (RawCaller caller = node.call(port).secured(tls, RawCaller.HOST)) {
            caller.send(port.request());
            switch (port) {
                case CLIENT -> assertThat(caller.readAnswer()).isInstanceOf(Response.Welcome.class);
                case RAFT -> assertThat(caller.readFrame()).isNotEmpty();
                case ADMIN, API -> assertThat(caller.readHttp()).startsWith("HTTP/1.1 200");
            }
        }
    }

    /** First, as the guests need places that a flood gives back only by and by. */
    @Order(0)
    @Test
    void callersWhoGreetButAreNoUsersLockNobodyOut() throws Exception {
        SSLContext guest = node.files().context(node.files().user("guest"));
        for (int count = 0; count < CLIENT_CONNECTIONS; count++) {
            stranger(Port.CLIENT).secured(guest, RawCaller.HOST).ask(RawCaller.HELLO);
        }
        try (RawCaller user = node.call(Port.CLIENT, node.files().user("ops"))) {
            assertThat(user.ask(RawCaller.HELLO)).isInstanceOf(Response.Welcome.class);
        }
    }
}
