import io.raftlock.client.*;
import io.raftlock.client.guard.*;
import io.raftlock.spring.boot.*;
import java.math.BigDecimal;
import java.sql.Connection;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.*;
import org.springframework.boot.autoconfigure.*;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

@EnableAutoConfiguration
@Import(Main.Payments.class)
public class Main {
    public static class Payments {
        @Autowired JdbcTemplate jdbc;

        {{docs/integrations/spring-boot.md java}}
    }

    public static void main(String[] args) {
        try (var context = SpringApplication.run(Main.class)) {
            JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
            jdbc.execute("CREATE TABLE orders (id BIGINT PRIMARY KEY, paid DECIMAL(9), fence BIGINT NOT NULL)");
            jdbc.execute("INSERT INTO orders VALUES (42, 5, 0)");
            context.getBean(Payments.class).pay(42, BigDecimal.TEN);
            System.out.println("paid: " + jdbc.queryForObject("SELECT paid FROM orders WHERE fence > 0", Long.class));
        }
    }
}
