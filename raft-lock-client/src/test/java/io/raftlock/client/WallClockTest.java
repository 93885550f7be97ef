package io.raftlock.client;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;

import io.raftlock.client.internal.base.BootClock;
import io.raftlock.client.internal.session.SessionKeeper;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import java.time.Clock;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZonedDateTime;
import java.util.Calendar;
import java.util.Date;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * The time of day has no say in what the client does: it jumps. {@link BootClock} reads it only to
 * learn when to look for a suspend, as its own test shows.
 */
class WallClockTest {
    private static final Set<String> CLASSES =
            Set.of(
                    "java.util.Date",
                    "java.util.Calendar",
                    "java.util.GregorianCalendar",
                    "java.util.Timer",
                    "java.sql.Timestamp");

    private static final ArchRule NOBODY_READS_IT =
            noClasses()
                    .that()
                    .doNotBelongToAnyOf(BootClock.class)
                    .should()
                    .accessTargetWhere(readsTheTimeOfDay());

    @BeforeAll
    static void namesOfTheClassesUsedAreEnough() {
        ArchConfiguration.get().setResolveMissingDependenciesFromClassPath(false);
    }

    private static DescribedPredicate<JavaAccess<?>> readsTheTimeOfDay() {
        return DescribedPredicate.describe(
                "it reads the time of day",
                access -> readsTheTimeOfDay(access.getTargetOwner(), access.getName()));
    }

    private static boolean readsTheTimeOfDay(JavaClass owner, String method) {
        String name = owner.getFullName();
        return (name.equals("java.lang.System") && method.equals("currentTimeMillis"))
                || (name.startsWith("java.time.") && method.equals("now"))
                || (name.equals("java.time.Clock"))
                || CLASSES.contains(name);
    }

    @Test
    void nothingInTheClientOrTheProtocolReadsTheTimeOfDay() {
        JavaClasses main =
                new ClassFileImporter()
                        .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                        .importPackages("io.raftlock.client", "io.raftlock.protocol");
        assertThat(main.contain(SessionKeeper.class)).isTrue();
        assertThat(main.size()).isGreaterThan(50);
        NOBODY_READS_IT.check(main);
    }

    @Test
    void theRuleFindsWhoDoes() {
        JavaClasses classes = new ClassFileImporter().importClasses(Asking.class);
        assertThat(NOBODY_READS_IT.evaluate(classes).getFailureReport().getDetails()).hasSize(8);
    }

    private static final class Asking {
        final long system = System.currentTimeMillis();
        final Instant instant = Instant.now();
        final LocalDateTime local = LocalDateTime.now();
        final ZonedDateTime zoned = ZonedDateTime.now();
        final Clock clock = Clock.systemUTC();
        final Date date = new Date();
        final Calendar calendar = Calendar.getInstance();
        final LongSupplier reference = System::currentTimeMillis;
    }
}
