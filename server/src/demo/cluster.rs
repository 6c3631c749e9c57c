//! The simulated Kafka cluster, and the sources through which the demo reaches it.

use simulator::drill::Drill;
use simulator::{Scene, Simulator};
use sources::clock::Clock;
use sources::config::{Config, ConfigError, SourceConfig, SourceOptionsMap};
use std::io;

pub(crate) const DRILL_METRICS: &str = "drill-prometheus";
pub(crate) const DRILL_BROKER_LOGS: &str = "drill-broker-logs";
pub(crate) const DRILL_APP_LOGS: &str = "drill-app-logs";

/// The simulator's servers, which stop when this is dropped.
pub(crate) struct Cluster {
    simulator: Simulator,
}

impl Cluster {
    pub async fn start(clock: Clock) -> io::Result<Self> {
        let paged_at = clock.now().secs();
        let simulator = Simulator::start(move || clock.now().0 / 1_000).await?;
        // An empty scene has no indices. Its log sources would fail their health check, and still
        // read "Unavailable" when the first drill opens.
        simulator.play(&Drill { paged_at, actions: Vec::new() });
        Ok(Self { simulator })
    }

    /// Replaces the drill, or the actions that have been taken in it.
    pub(crate) fn play(&self, drill: &Drill) {
        self.simulator.play(drill);
    }

    /// Configures the cluster's sources as a file would, and adds their options to `options`.
    pub(crate) fn configure_sources(
        &self,
        options: &mut SourceOptionsMap,
    ) -> Result<Vec<SourceConfig>, ConfigError> {
        let tables = [
            // The finished incident's events name these three.
            self.write_metrics_source(Scene::Convoy, "prometheus-main"),
            self.write_log_source(Scene::Convoy, "broker-logs", "broker-logs-*"),
            self.write_log_source(Scene::Convoy, "app-logs", "app-logs-*"),
            self.write_metrics_source(Scene::Drill, DRILL_METRICS),
            self.write_log_source(Scene::Drill, DRILL_BROKER_LOGS, "broker-logs-*"),
            self.write_log_source(Scene::Drill, DRILL_APP_LOGS, "app-logs-*"),
        ];
        let (config, own_options) =
            Config::parse_with_options(&tables.concat(), "the demo".as_ref(), &|_| None)?;
        options.add_simulated(own_options);
        Ok(config.sources)
    }

    fn write_metrics_source(&self, scene: Scene, name: &str) -> String {
        let url = self.simulator.prometheus_url(scene);
        format!("[[source]]\nname = '{name}'\nkind = 'prometheus'\nurl = '{url}'\n")
    }

    fn write_log_source(&self, scene: Scene, name: &str, index: &str) -> String {
        let url = self.simulator.elasticsearch_url(scene);
        format!("[[source]]\nname = '{name}'\nkind = 'search'\nurl = '{url}'\nindex = '{index}'\n")
    }
}
