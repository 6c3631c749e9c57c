//! The events that releases stored are read whole, and those of the latest are written as it wrote them.
//! Their values also serve as samples for the redaction.

#![expect(clippy::expect_used, clippy::indexing_slicing, reason = "panicking is how a test fails")]

use evidence::time::Micros;
use ledger::model::event::Event;
use ledger::model::redacted::REDACTED;
use ledger::model::system_event::SystemEvent;
use ledger_format::redaction::redact;
use ledger_format::{Encoded, GENESIS, LedgerEvent, Record, decode_event};
use rusqlite::Connection;
use serde::Deserialize;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::LazyLock;

const LATEST_RELEASE: &str = "0.8.0";
const MAX_EXAMPLE_CHARS: usize = 600;

static EVENTS: LazyLock<Vec<StoredEvent>> = LazyLock::new(|| {
    let released = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tests/released");
    let releases = list_files(&released)
        .into_iter()
        .filter(|path| name_of(path).starts_with(char::is_numeric));
    releases.flat_map(|release| read_release(&release)).collect()
});

struct StoredEvent {
    /// The release, the file and the sequence number.
    place: String,
    kind: String,
    version: u16,
    body: Value,
    is_redacted: bool,
}

impl StoredEvent {
    fn of_attribute(body: Value, version: u16) -> Self {
        let kind = "attribute.set".to_owned();
        Self { place: String::new(), kind, version, body, is_redacted: false }
    }

    fn is_of_system(&self) -> bool {
        SystemEvent::list_kinds().any(|(kind, _)| kind == self.kind)
    }

    /// `None` for a damaged event, which has lost a part of what was stored.
    fn encode_again(&self) -> serde_json::Result<Option<Encoded>> {
        if self.is_of_system() {
            return Ok(Some(SystemEvent::decode(&self.kind, self.body.clone())?.encode()));
        }
        let decoded = decode_event(&self.kind, self.body.clone())?;
        Ok((!decoded.is_damaged).then(|| decoded.event.encode()))
    }

    fn to_record(&self) -> Record {
        Record {
            ledger: "ledger".into(),
            seq: 1,
            at: Micros(0),
            wall: Micros(0),
            actor: "ada".into(),
            command: "command".into(),
            kind: self.kind.clone(),
            version: self.version,
            nonce: None,
            body_digest: GENESIS,
            body: Some(self.body.to_string().into_bytes()),
            prev_hash: GENESIS,
            hash: GENESIS,
        }
    }

    fn find_difference(&self, encoded: &Encoded) -> Option<String> {
        let mut stored = self.body.clone();
        let is_now_json = self.kind == "attribute.set" && !encoded.body["value"].is_string();
        let text = stored["value"].as_str().filter(|_| is_now_json);
        let parsed: Option<Value> = text.and_then(|text| serde_json::from_str(text).ok());
        // A redaction keeps the version, even if it clears the value.
        let keeps_version = parsed.is_none() && !self.is_redacted;
        if let Some(value) = parsed {
            stored["value"] = value;
        }
        if encoded.kind != self.kind {
            Some(format!("the kind becomes {}", encoded.kind))
        } else if keeps_version && encoded.version != self.version {
            Some(format!("version {} becomes {}", self.version, encoded.version))
        } else {
            compare("", Some(&stored), Some(&encoded.body))
        }
    }
}

/// Describes the first difference, with its JSON pointer.
fn compare(pointer: &str, stored: Option<&Value>, encoded: Option<&Value>) -> Option<String> {
    match (stored, encoded) {
        _ if stored == encoded => None,
        (Some(Value::Object(old)), Some(Value::Object(new))) => old
            .keys()
            .chain(new.keys())
            .find_map(|key| compare(&format!("{pointer}/{key}"), old.get(key), new.get(key))),
        (Some(Value::Array(old)), Some(Value::Array(new))) => (0..old.len().max(new.len()))
            .find_map(|index| {
                compare(&format!("{pointer}/{index}"), old.get(index), new.get(index))
            }),
        _ => {
            let [old, new] =
                [stored, encoded].map(|value| value.map_or_else(|| "nothing".to_owned(), abridge));
            Some(format!("at {pointer}, {old} becomes {new}"))
        }
    }
}

fn abridge(value: &Value) -> String {
    value.to_string().chars().take(MAX_EXAMPLE_CHARS).collect()
}

/// Fails with one example for each kind or attribute that has a fault.
fn assert_no_faults(find_fault: impl Fn(&StoredEvent) -> Option<String>) {
    let mut examples = BTreeMap::new();
    for event in EVENTS.iter() {
        if let Some(fault) = find_fault(event) {
            let name = event.body["attribute"].as_str().unwrap_or(&event.kind);
            let example =
                format!("{name}: {fault}\n    {}: {}\n", event.place, abridge(&event.body));
            examples.entry(name).or_insert(example);
        }
    }
    assert!(examples.is_empty(), "\n{}", examples.into_values().collect::<String>());
}

/// Like [`assert_no_faults`], for one whole event of each attribute and version. `find_fault` gets each
/// word of its value, including the names of fields.
fn assert_no_faults_with_words(find_fault: impl Fn(&StoredEvent, &str) -> Option<String>) {
    let whole = EVENTS.iter().filter(|event| event.kind == "attribute.set" && !event.is_redacted);
    let samples: BTreeMap<_, _> = whole
        .filter(|event| event.body["value"] != "")
        .map(|event| ((event.body["attribute"].as_str(), event.version), event))
        .collect();
    assert_no_faults(|event| {
        samples.values().find(|sample| std::ptr::eq(**sample, event))?;
        let value = event.body["value"].to_string();
        let words = value.split(|letter: char| !letter.is_alphanumeric() && !"_-".contains(letter));
        let words: BTreeSet<_> = words.filter(|word| word.len() > 2).collect();
        let mut faults = words
            .into_iter()
            .filter_map(|word| Some(format!("without \"{word}\", {}", find_fault(event, word)?)));
        faults.next()
    });
}

fn list_files(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).expect("a folder");
    let mut paths: Vec<_> = entries.map(|entry| entry.expect("an entry").path()).collect();
    paths.sort();
    paths
}

fn name_of(path: &Path) -> &str {
    path.file_name().and_then(|name| name.to_str()).expect("a name")
}

fn run(command: &mut Command) -> Vec<u8> {
    let output = command.output().expect("the program is installed");
    assert!(output.status.success(), "{command:?}: {}", String::from_utf8_lossy(&output.stderr));
    output.stdout
}

/// Reads the database of the data folder, and each bundle.
fn read_release(release: &Path) -> Vec<StoredEvent> {
    let unpacked = tempfile::tempdir().expect("a temporary folder");
    for path in list_files(release) {
        let name = name_of(&path);
        if name.starts_with("data.tar") || name.starts_with("bundles.tar") {
            run(Command::new("tar").arg("xf").arg(&path).arg("-C").arg(unpacked.path()));
        } else if let Some((stem, suffix)) = name.split_once("bundle.json.") {
            let program = if suffix == "gz" { "gzip" } else { suffix };
            let bundle = run(Command::new(program).arg("-dc").arg(&path));
            fs::write(unpacked.path().join(format!("{stem}bundle.json")), bundle).expect("space");
        }
    }
    let place_of = |path: &Path| format!("{}/{}", name_of(release), name_of(path));
    let database = unpacked.path().join("inquest.db");
    let mut events = read_database(&database, &place_of(&database));
    for path in list_files(unpacked.path()) {
        if path.extension().is_some_and(|extension| extension == "json") {
            events.extend(read_bundle(&path, &place_of(&path)));
        }
    }
    events
}

fn read_database(path: &Path, place: &str) -> Vec<StoredEvent> {
    let connection = Connection::open(path).expect("a database");
    let query = "select seq, kind, version, body, nonce is null from events where body is not null";
    let mut statement = connection.prepare(query).expect("a table of events");
    let events = statement.query_map([], |row| {
        Ok(StoredEvent {
            place: format!("{place}, event {}", row.get::<_, i64>(0)?),
            kind: row.get(1)?,
            version: row.get(2)?,
            body: serde_json::from_slice(&row.get::<_, Vec<u8>>(3)?).expect("JSON"),
            is_redacted: row.get(4)?,
        })
    });
    events.expect("a query").map(|event| event.expect("a row")).collect()
}

fn read_bundle(path: &Path, place: &str) -> Vec<StoredEvent> {
    #[derive(Deserialize)]
    struct Bundle {
        records: Vec<Record>,
    }
    let bundle: Bundle =
        serde_json::from_slice(&fs::read(path).expect("a file")).expect("a bundle");
    let read = |record: Record| {
        Some(StoredEvent {
            place: format!("{place}, event {}", record.seq),
            kind: record.kind,
            version: record.version,
            body: serde_json::from_slice(&record.body?).expect("JSON"),
            is_redacted: record.nonce.is_none(),
        })
    };
    bundle.records.into_iter().filter_map(read).collect()
}

#[test]
fn every_event_of_every_release_is_read_whole_unless_it_was_redacted() {
    assert_no_faults(|event| {
        let mut kinds = Event::list_kinds().chain(SystemEvent::list_kinds());
        if !kinds.any(|(kind, latest)| kind == event.kind && latest >= event.version) {
            return Some(format!("version {} is unknown", event.version));
        }
        match event.encode_again() {
            Err(error) => Some(format!("it is unreadable: {error}")),
            Ok(None) if !event.is_redacted => Some("its value counts as damaged".to_owned()),
            Ok(_) => None,
        }
    });
}

#[test]
fn encoding_what_was_decoded_gives_what_the_latest_release_stored() {
    let is_of_latest = |event: &StoredEvent| event.place.starts_with(LATEST_RELEASE);
    assert!(EVENTS.iter().any(is_of_latest), "tests/released lacks {LATEST_RELEASE}");
    assert_no_faults(|event| {
        let encoded = is_of_latest(event).then(|| event.encode_again())?.ok()??;
        event.find_difference(&encoded)
    });
}

#[test]
fn the_flag_of_an_early_timeline_entry_is_read_as_its_kind() {
    let is_plain =
        |event: &&StoredEvent| event.kind == "moment.added" && event.body["kind"].is_null();
    let mut body = EVENTS.iter().find(is_plain).expect("an entry").body.clone();
    body["change"] = true.into();
    assert_eq!(
        Event::decode("moment.added", body).expect("an event").encode().body["kind"],
        "change"
    );
}

#[test]
fn no_redaction_damages_a_value() {
    assert_no_faults_with_words(|event, word| {
        let redacted = redact(&event.to_record(), word).ok()??;
        let decoded = decode_event(&event.kind, serde_json::from_slice(&redacted.body?).ok()?);
        (!decoded.is_ok_and(|decoded| !decoded.is_damaged)).then(|| "it is damaged".to_owned())
    });
}

/// Earlier releases replaced a text anywhere in a value, and could leave a tag or an ID that no type holds.
#[test]
fn a_value_that_an_earlier_redaction_damaged_is_still_read() {
    assert_no_faults_with_words(|event, word| {
        let mut body = event.body.clone();
        let damaged = body["value"].to_string().replace(word, REDACTED);
        body["value"] = serde_json::from_str(&damaged).ok()?;
        decode_event(&event.kind, body).err().map(|error| format!("it is unreadable: {error}"))
    });
}

#[test]
fn a_number_that_is_part_of_a_time_does_not_block_a_redaction() {
    for (item, attribute, value) in [
        (json!("E-1"), "capture_time", "2026-03-01T10:00:00Z"),
        (json!("M-1"), "reported_start", "1772026000000000"),
        (Value::Null, "impact_periods", "2026-03-01T10:00:00Z/2026-03-01T11:00:00Z"),
    ] {
        let body = json!({ "item": item, "attribute": attribute, "value": value, "cites": [] });
        assert_eq!(redact(&StoredEvent::of_attribute(body, 1).to_record(), "2026"), Ok(None));
    }
}

#[test]
fn a_number_is_redacted_where_it_is_a_key_in_a_damaged_value() {
    let value = json!({ "[redacted]": { "4711": "a" } });
    let body = json!({ "item": null, "attribute": "alert", "value": value, "cites": [] });
    let redacted = redact(&StoredEvent::of_attribute(body, 2).to_record(), "4711");
    let body = redacted.expect("no refusal").expect("a change").body.expect("a body");
    assert!(!String::from_utf8_lossy(&body).contains("4711"));
}

#[test]
fn a_name_in_the_maps_of_the_leads_is_redacted() {
    let value =
        json!({ "gaps": { "Acme": "No answer." }, "leads": [{ "cluster": { "acme": "a" } }] });
    let body =
        json!({ "item": null, "attribute": "first_pass_leads", "value": value, "cites": [] });
    let record = StoredEvent::of_attribute(body, 2).to_record();
    for name in ["Acme", "acme"] {
        let redacted = redact(&record, name).expect("no refusal").expect("a change");
        assert!(!String::from_utf8_lossy(&redacted.body.expect("a body")).contains(name));
    }
}

#[test]
fn a_redaction_leaves_a_value_that_is_only_a_tag() {
    let tags = [
        "appendices",
        "entry_type",
        "file_kind",
        "file_view",
        "first_pass",
        "fixes",
        "kafka_views",
        "outcome",
        "set_aside",
        "supply",
        "unit",
    ];
    assert_no_faults_with_words(|event, word| {
        let is_tag = tags.iter().any(|name| event.body["attribute"] == *name);
        let is_changed = is_tag && matches!(redact(&event.to_record(), word), Ok(Some(_)));
        is_changed.then(|| "it has changed".to_owned())
    });
}
