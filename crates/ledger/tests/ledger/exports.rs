//! Exports contain only what their audience may see, and user text stays text.

use crate::chain::chain;
use crate::every_kind::events;
use crate::fixture::{Fixture, person};
use ledger::model::actor::Names;
use ledger::model::command::{Command, NoteCommand};
use ledger::model::event::{Event, Profile};
use ledger::model::publication::Appendix;
use ledger::model::state::State;
use ledger::replay::apply::fold;
use ledger_format::decode;
use pulldown_cmark::{Event as Markdown, Options, Parser, Tag};
use report::{NumberPoints, ReportExport, ReportMedia, build_report};
use serde_json::Value;

const MARKER: &str = "CONFIDENTIAL";

/// Returns the Markdown and the HTML export.
fn export(state: &State, profile: Profile) -> [String; 2] {
    let (names, numbers) = (Names::default(), NumberPoints::default());
    let report = build_report(state, &names, profile, &Appendix::defaults(), &numbers);
    let report = report.expect("the incident is open");
    let (proofs, images) = Default::default();
    let (media, export) =
        (ReportMedia::new(&proofs, &images), ReportExport::new(MARKER, "00", false));
    [report.to_markdown(media, export), report.to_html(media, export, "")]
}

fn string_pointers(value: &Value, pointer: &str) -> Vec<String> {
    match value {
        Value::String(_) => vec![pointer.to_owned()],
        Value::Array(items) => items
            .iter()
            .zip(0..)
            .flat_map(|(item, index)| string_pointers(item, &format!("{pointer}/{index}")))
            .collect(),
        Value::Object(fields) => fields
            .iter()
            .flat_map(|(name, field)| string_pointers(field, &format!("{pointer}/{name}")))
            .collect(),
        _ => Vec::new(),
    }
}

/// Adds the marker to every free-text field. IDs and enum values reject it and
/// stay unchanged.
fn mark_fields(event: Event) -> Event {
    let to_json = |event: &Event| serde_json::to_value(event).expect("an event is JSON");
    let pointers = string_pointers(&to_json(&event), "");
    pointers.iter().fold(event, |event, pointer| {
        let mut json = to_json(&event);
        if let Some(Value::String(text)) = json.pointer_mut(pointer) {
            // A relative time makes the text an open point as well.
            text.insert_str(0, &format!("{MARKER} broke today. "));
        }
        serde_json::from_value(json).unwrap_or(event)
    })
}

#[test]
fn no_internal_field_reaches_the_customer_export() {
    let records = chain(&events(0).into_iter().map(mark_fields).collect::<Vec<_>>());
    for length in 1..=records.len() {
        let state = fold(records[..length].iter().map(decode));
        assert!(export(&state, Profile::Internal).iter().all(|text| text.contains(MARKER)));
        for text in export(&state, Profile::Customer) {
            assert!(
                text.contains("Incident report") && !text.contains(MARKER),
                "after {length} events: {text}"
            );
        }
    }
}

#[test]
fn only_the_internal_export_lists_open_points() {
    let mut fixture = Fixture::open();
    fixture.execute(
        &person("carla"),
        Command::Note(NoteCommand::WriteParagraph { text: "kubectl restarted it today.".into() }),
    );
    assert!(
        export(&fixture.state, Profile::Internal)
            .iter()
            .all(|text| text.contains("Appendix: open points"))
    );
    assert!(
        export(&fixture.state, Profile::Management)
            .iter()
            .all(|text| !text.contains("kubectl") && !text.contains("open points"))
    );
}

#[test]
fn a_markdown_renderer_finds_no_html_or_remote_image_in_the_export() {
    for text in [
        "`a\n<script>x()</script>`",
        "`a\r<script>x()</script>`",
        "![i](https://a.example/p.png)",
        "[b](https://a.example/><b>)",
        "[b](https://a.example/\\)<i>",
        "`a``b` `<i>`",
    ] {
        let mut fixture = Fixture::open();
        fixture.execute(
            &person("carla"),
            Command::Note(NoteCommand::WriteStatus { text: text.into() }),
        );
        let [exported, _] = export(&fixture.state, Profile::Internal);
        let markup = Parser::new_ext(&exported, Options::ENABLE_TABLES).find(|event| {
            matches!(
                event,
                Markdown::Html(_) | Markdown::InlineHtml(_) | Markdown::Start(Tag::Image { .. })
            )
        });
        assert_eq!(markup, None, "{exported}");
    }
}

#[test]
fn escaped_text_has_no_character_that_xml_forbids() {
    assert_eq!(ledger::text::escape_html("\u{1b}[1;31mred\u{1b}[0m\0\u{ffff}\t<"), "red\t&lt;");
}
