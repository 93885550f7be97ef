package io.raftlock.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;

/** {@code mvn -Dquick install} builds the modules outside the profiles, and compiles no tests. */
class QuickBuildTest {
    @Test
    void itBuildsAllPublishedModulesAndNoneThatNeedsTestClasses() {
        String top = Checkout.read(Checkout.ROOT.resolve("pom.xml"));
        List<String> modules =
                Checkout.matches("<module>(.*)</", top.substring(0, top.indexOf("<profiles>")));

        assertThat(modules).containsAll(Release.publishedModules().values());
        for (String module : modules) {
            String pom = Checkout.read(Checkout.ROOT.resolve(module).resolve("pom.xml"));
            String inQuickBuild = pom.replaceAll("(?s)<name>!quick</name>.*?</profile>", "");
            assertThat(Checkout.matches("<type>(.*)</", inQuickBuild))
                    .as("%s belongs in the profile test-modules", module)
                    .doesNotContain("test-jar");
        }
    }
}
