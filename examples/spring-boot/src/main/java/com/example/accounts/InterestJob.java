package com.example.accounts;

import io.raftlock.spring.boot.Locked;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

import java.time.OffsetDateTime;

/** A job that all instances schedule, and one of them runs. */
@Component
class InterestJob {
    private static final Logger LOG = LoggerFactory.getLogger(InterestJob.class);

    private final JdbcTemplate jdbc;
    private final String instance;

    InterestJob(JdbcTemplate jdbc, @Value("${server.port}") String instance) {
        this.jdbc = jdbc;
        this.instance = instance;
    }

    /** The shortest hold covers instances whose clocks differ. */
    @Scheduled(cron = "${interest.cron:*/10 * * * * *}")
    @Locked(name = "accounts/interest", skipIfTaken = true, minHold = "1s")
    public void run() {
        jdbc.update("INSERT INTO interest_run VALUES (?, ?)", OffsetDateTime.now(), instance);
        LOG.info("this instance pays the interest");
    }
}
