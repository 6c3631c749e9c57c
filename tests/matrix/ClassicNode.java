import java.util.List;
import java.util.Map;
import org.elasticsearch.common.settings.Settings;
import org.elasticsearch.node.InternalSettingsPreparer;
import org.elasticsearch.node.Node;
import org.elasticsearch.transport.Netty4Plugin;

/** Runs Elasticsearch 7 on loopback: {@code ClassicNode PORT FOLDER}. With the package name replaced, it runs OpenSearch 2. */
public final class ClassicNode extends Node {

    private ClassicNode(Settings settings) {
        super(InternalSettingsPreparer.prepareEnvironment(settings, Map.of(), null, () -> "matrix"), List.of(Netty4Plugin.class), false);
    }

    public static void main(String[] args) {
        Settings.Builder settings = Settings.builder()
            .put("http.port", args[0])
            .put("path.home", args[1])
            .put("network.host", "127.0.0.1")
            .put("transport.port", "0")
            .put("discovery.type", "single-node")
            .put("cluster.routing.allocation.disk.threshold_enabled", false)
            .put("indices.breaker.total.use_real_memory", false);
        try {
            new ClassicNode(settings.build()).start();
            Thread.currentThread().join();
        } catch (Throwable problem) {
            problem.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
    }
}
