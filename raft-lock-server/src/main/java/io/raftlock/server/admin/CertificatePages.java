package io.raftlock.server.admin;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.raftlock.server.tls.CertificateStatus;
import io.raftlock.server.tls.NodeTls;
import io.raftlock.server.tls.Validity;

import java.time.Instant;
import java.util.function.Supplier;

/** Adds the state of a node's certificates to its health and its metrics. */
public final class CertificatePages implements AdminPages, MeterBinder {
    private final AdminPages pages;
    private final NodeTls tls;

    public CertificatePages(AdminPages pages, NodeTls tls) {
        this.pages = pages;
        this.tls = tls;
    }

    @Override
    public String metrics() {
        return pages.metrics();
    }

    /**
     * Returns the node's health, with any certificate warnings appended to its text. The warnings
     * do not affect whether the node counts as serving, because open connections keep working with
     * an expired certificate.
     */
    @Override
    public Health health() {
        Health health = pages.health();
        CertificateStatus status = tls.status();
        StringBuilder text = new StringBuilder(health.text());
        status.expiryWarnings(Instant.now())
                .forEach(warning -> text.append("; tls: ").append(warning));
        if (status.isRenewalRefused()) {
            text.append("; tls: the changed certificate files are not in use, the log says why");
        }
        return new Health(health.isServing(), text.toString());
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        registerExpiryGauges(registry, "node", () -> tls.status().node());
        registerExpiryGauges(registry, "ca", () -> tls.status().ca());
        Gauge.builder("raftlock.tls.renewal.refused", () -> tls.status().isRenewalRefused() ? 1 : 0)
                .description("1 while changed certificate files cannot be used")
                .register(registry);
    }

    private static void registerExpiryGauges(
            MeterRegistry registry, String name, Supplier<Validity> validity) {
        Gauge.builder(
                        "raftlock.tls.certificate.expiry.timestamp.seconds",
                        () -> validity.get().until().getEpochSecond())
                .description("When the certificate in use expires, in seconds since 1970")
                .tag("certificate", name)
                .register(registry);
        Gauge.builder(
                        "raftlock.tls.certificate.expiring",
                        () -> validity.get().isExpiring(Instant.now()) ? 1 : 0)
                .description("1 if the certificate in use has expired, or its renewal is overdue")
                .tag("certificate", name)
                .register(registry);
    }
}
