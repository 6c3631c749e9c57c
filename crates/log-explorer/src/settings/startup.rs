//! Recognises a Kafka broker or controller that starts.
//!
//! It logs its stored settings in the same words as a change, such as `Updating topic mail with new
//! configuration`. Only the lines around them tell the two apart.

/// A broker recovers its logs before it reads its settings, which takes minutes after a crash.
const RECOVERY_SECS: i64 = 300;
/// It then prints those of all topics at once.
const REPLAY_SECS: i64 = 10;
/// A controller applies its whole metadata log again, which begins with this record.
const FIRST_RECORD: &str = "Replayed a FeatureLevelRecord setting metadata.version";
/// Snapshots keep that log short enough to be read in this time.
const METADATA_SECS: i64 = 60;
/// What a broker logs as its process starts, and as it opens a listener.
const EARLY_LINES: [&str; 2] = [
    "Setting -D jdk.tls.rejectClientInitiatedRenegotiation=true",
    "Updated connection-accept-rate max connection creation rate to 2147483647",
];
/// The settings with which Kafka itself creates the topic of the offsets.
const OFFSETS_SETTINGS: [&str; 3] =
    ["cleanup.policy -> compact", "compression.type -> producer", "segment.bytes -> 104857600"];

/// If the line shows that its program is starting, for how many more seconds it may print settings.
pub fn find_startup_secs(message: &str) -> Option<i64> {
    if EARLY_LINES.iter().any(|line| message.contains(line)) {
        return Some(RECOVERY_SECS);
    }
    if message.contains(FIRST_RECORD) {
        return Some(METADATA_SECS);
    }
    let (_, settings) = message.split_once("topic __consumer_offsets with new configuration : ")?;
    // The default layout ends with the logger in parentheses.
    let mut settings = file_readers::input::text::before(settings, " (").trim().split(',');
    settings.all(|setting| OFFSETS_SETTINGS.contains(&setting)).then_some(REPLAY_SECS)
}
