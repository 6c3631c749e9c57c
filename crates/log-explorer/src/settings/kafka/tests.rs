//! The lines follow those that Kafka 4.1 logged during a run of `kafka-reassign-partitions`.

use super::changes::{LoggedNotice, NoticedChange, list_noticed_changes};
use super::read_notice;
use crate::settings::Origin;
use evidence::time::Micros;
use service_types::changes::Event;
use service_types::explore::LineRef;

const REASSIGNED: &str = "Successfully altered 4 out of 4 partition reassignment(s).";

/// Its lines are numbered from 1.
#[derive(Default)]
struct Log {
    messages: Vec<String>,
    lines: Vec<LoggedNotice>,
}

impl Log {
    fn add(&mut self, secs: i64, host: &str, message: &str) {
        self.messages.push(message.to_owned());
        let index = u32::try_from(self.messages.len()).unwrap();
        let origin = Origin {
            line: LineRef { evidence: "E-1".parse().unwrap(), index },
            at: Micros::from_secs(secs),
            service: host.trim_end_matches(char::is_numeric).to_owned(),
            host: host.to_owned(),
        };
        let notice = read_notice(message).unwrap();
        self.lines.push(LoggedNotice { notice, origin, is_replayed: false });
    }

    fn record(&mut self, secs: i64, kind: &str, name: &str, setting: &str) {
        let resource = format!("ConfigResource(type={kind}, name='{name}')");
        let message =
            format!("Replayed ConfigRecord for {resource} which set configuration {setting}");
        self.add(secs, "controller", &message);
    }

    fn list_overrides(&mut self, secs: i64, broker: &str, list: &str) {
        let message = format!("Updating node {broker} with new configuration : {list}");
        self.add(secs, &format!("broker{broker}"), &message);
    }

    fn throttle_topic(&mut self, secs: i64, replicas: &str) {
        for side in ["leader", "follower"] {
            let setting = format!("{side}.replication.throttled.replicas to {replicas}");
            self.record(secs, "TOPIC", "mail", &setting);
        }
    }

    /// Without a `rate`, it removes the throttle.
    fn throttle_brokers(&mut self, secs: i64, rate: Option<u32>) {
        let names = ["leader", "follower"].map(|side| format!("{side}.replication.throttled.rate"));
        for broker in ["2", "1", "0"] {
            for name in &names {
                self.record(secs, "BROKER", broker, &format!("{name} to [hidden]"));
            }
            let list = rate.map(|rate| format!("{} -> {rate},{} -> {rate}", names[0], names[1]));
            self.list_overrides(secs, broker, &list.unwrap_or_default());
        }
    }

    fn list_events(&self) -> Vec<Event> {
        let changes = list_noticed_changes(&self.lines, |hosts| hosts.len().to_string());
        changes.into_iter().map(|change| change.event).collect()
    }

    fn list_titles(&self) -> Vec<String> {
        self.list_events().into_iter().map(|event| event.title).collect()
    }
}

#[test]
fn each_command_of_a_reassignment_is_one_change_with_its_rate() {
    let mut log = Log::default();
    log.throttle_topic(0, "0:1,0:2");
    log.throttle_brokers(0, Some(10_240));
    log.add(1, "controller", REASSIGNED);
    log.throttle_brokers(414, Some(50_000_000));
    log.add(414, "controller", REASSIGNED);
    log.throttle_brokers(434, None);
    log.throttle_topic(434, "null");
    let altered = "The replica assignment of 4 partitions was altered, with replication";
    assert_eq!(
        log.list_titles(),
        [
            format!("{altered} of mail throttled to 10240 bytes/s"),
            format!("{altered} throttled to 50000000 bytes/s instead of 10240"),
            "The replication throttle of mail was removed".to_owned(),
        ]
    );
    let first = &log.list_events()[0];
    assert!(log.messages[first.row.unwrap() - 1].contains("10240"));
    assert_eq!([&first.subject, &first.detail], ["broker", "4"]);
}

#[test]
fn a_value_that_the_controller_hides_comes_from_the_brokers() {
    let mut log = Log::default();
    log.throttle_brokers(0, Some(10_240));
    log.throttle_brokers(30, Some(500));
    let subject = "Brokers 0, 1 and 2: follower.replication.throttled.rate and \
                   leader.replication.throttled.rate";
    assert_eq!(
        log.list_titles(),
        [format!("{subject} set to 10240"), format!("{subject} 10240 → 500")]
    );
}

#[test]
fn brokers_share_a_change_only_if_they_get_the_same_value_at_about_the_same_time() {
    let mut log = Log::default();
    for (secs, broker, threads) in [(0, "10", 2), (5, "9", 2), (6, "3", 8), (600, "4", 2)] {
        log.record(secs, "BROKER", broker, &format!("num.io.threads to {threads}"));
    }
    assert_eq!(
        log.list_titles(),
        [
            "Brokers 9 and 10: num.io.threads set to 2",
            "Broker 3: num.io.threads set to 8",
            "Broker 4: num.io.threads set to 2",
        ]
    );
}

#[test]
fn a_secret_stays_hidden_although_a_broker_logs_it() {
    let mut log = Log::default();
    log.record(0, "BROKER", "1", "plugin.password to [hidden]");
    log.list_overrides(0, "1", "plugin.password -> swordfish");
    assert_eq!(log.list_titles(), ["Broker 1: plugin.password changed"]);
}

#[test]
fn a_change_gives_its_object_and_its_only_setting() {
    let mut log = Log::default();
    log.record(0, "TOPIC", "mail", "retention.ms to 1000");
    log.throttle_brokers(300, Some(10_240));
    let changes = list_noticed_changes(&log.lines, |_| String::new());
    let names: Vec<[&str; 2]> = changes
        .iter()
        .map(|NoticedChange { setting, .. }| [setting.object.as_str(), &setting.name])
        .collect();
    assert_eq!(names, [["mail", "retention.ms"], ["", ""]]);
}
