//! Server rendering of shared components.

use app::ui::chip::Chip;
use app::ui::error::FormError;
use app::ui::form::command_id;
use app::ui::outcome::OutcomeBadge;
use app::ui::prose::{InlineProse, Prose};
use app::ui::time::{TimeFormat, Timestamp};
use evidence::reading::{Headline, Reason};
use evidence::time::Micros;
use ledger::id::{AnyId, EvidenceId, FindingId, ParagraphId, Slug};
use ledger::model::event::QueryEnd;
use ledger::model::refusal::{Refusal, RefusalKind};
use ledger::text::Prose as Text;
use leptos::prelude::*;
use service_types::error::ApiError;
use views::chip::{Chip as Preview, Chips, ItemStatus};
use views::parts::{ResultDisplay, ResultKind};

/// Renders a view and strips the hydration markers.
fn render<V: IntoView>(view: impl FnOnce() -> V) -> String {
    let owner = Owner::new();
    let html = owner.with(|| {
        provide_context(Slug("lock-convoy".into()));
        view().into_view().to_html()
    });
    html.replace("<!>", "").replace("<!---->", "")
}

fn sample_result(kind: ResultKind) -> ResultDisplay {
    let headline = Headline { text: "0.75".into(), unit: "ratio".into() };
    ResultDisplay {
        sign: kind,
        headline,
        sentence: String::new(),
        reason: None,
        missing: Vec::new(),
        truncated: None,
        warnings: 0,
        absence: None,
    }
}

fn chips(id: &str, status: ItemStatus) -> Signal<Chips> {
    let id: AnyId = id.parse().unwrap();
    let preview = Preview {
        id,
        kind: "finding".into(),
        stream: None,
        at: Micros(0),
        text: "It is fine.".into(),
        shown: None,
        standing: status,
        cited_by: 0,
    };
    Signal::stored(Chips::from([(id, preview)]))
}

fn badge(shown: ResultDisplay) -> String {
    render(move || view! { <OutcomeBadge shown/> })
}

#[test]
fn a_value_is_a_bare_numeral_with_its_unit() {
    assert_eq!(
        badge(sample_result(ResultKind::Value)),
        "<span class=\"outcome\">0.75\u{a0}ratio</span>"
    );
}

#[test]
fn an_unproven_zero_is_called_unverified() {
    let html = badge(sample_result(ResultKind::UnprovenZero));
    assert!(html.contains("Unverified zero"), "{html}");
}

#[test]
fn no_data_never_reads_as_a_number() {
    let html = badge(sample_result(ResultKind::NoData));
    assert!(html.contains("No data") && !html.contains('0'), "{html}");
}

#[test]
fn a_failed_query_shows_its_reason() {
    let reason = Reason {
        code: "refused".into(),
        what: "nobody answers".into(),
        detail: String::new(),
        todo: String::new(),
    };
    let html =
        badge(ResultDisplay { reason: Some(reason), ..sample_result(ResultKind::CouldNotAsk) });
    assert!(html.contains("danger") && html.contains("Query failed: nobody answers"), "{html}");
}

#[test]
fn a_run_without_an_answer_says_how_it_ended() {
    let html =
        badge(sample_result(ResultKind::Ended { how: QueryEnd::Cancelled, why: String::new() }));
    assert!(html.contains("No result: cancelled"), "{html}");
}

#[test]
fn a_partial_result_names_the_missing_data() {
    let html = badge(ResultDisplay {
        missing: vec!["2 of 5 shards did not answer".into()],
        ..sample_result(ResultKind::Value)
    });
    assert!(
        html.contains("warning") && html.contains("Partial: 2 of 5 shards did not answer"),
        "{html}"
    );
}

#[test]
fn a_chip_leads_to_its_permanent_page() {
    let html = render(|| view! { <Chip id=EvidenceId(17) chips=Signal::stored(Chips::new())/> });
    assert!(html.contains("href=\"/i/lock-convoy/E-17\" class=\"chip\">E-17"), "{html}");
}

#[test]
fn a_chip_of_one_line_leads_to_that_line() {
    let html = render(
        || view! { <Chip id=EvidenceId(28) line=Some(4) chips=Signal::stored(Chips::new())/> },
    );
    assert!(html.contains("/i/lock-convoy/E-28#line-4") && html.contains("E-28:4"), "{html}");
}

#[test]
fn a_retracted_claim_is_struck_through_and_labelled() {
    let html = render(|| view! { <Chip id=FindingId(7) chips=chips("F-7", ItemStatus::Fallen)/> });
    assert!(
        html.contains("chip retracted")
            && html.contains("<span class=\"sr-only\"> (retracted)</span>"),
        "{html}"
    );
}

#[test]
fn an_item_citing_a_retracted_claim_is_flagged() {
    let html =
        render(|| view! { <Chip id=ParagraphId(9) chips=chips("N-9", ItemStatus::CitesFallen)/> });
    assert!(html.contains("chip flagged") && html.contains("a retracted claim"), "{html}");
}

#[test]
fn a_text_has_its_paragraphs_lists_and_ids() {
    let text = Text("It **stalls** at `lock`, see E-17 there.\n\n- one\n- two".into());
    let html = render(move || view! { <Prose text chips=Signal::stored(Chips::new())/> });
    for part in ["<b>stalls</b>", "<code>lock</code>", "data-item=\"E-17\"", "<li>two</li>"] {
        assert!(html.contains(part), "{html}");
    }
}

#[test]
fn a_citation_stays_attached_to_its_brackets() {
    let text = Text("It stalls (E-17), they say.".into());
    let html = render(move || view! { <InlineProse text chips=Signal::stored(Chips::new())/> });
    assert!(
        html.contains("stalls (<a") && html.contains("</a>),") && html.contains(" they say."),
        "{html}"
    );
}

#[test]
fn markup_is_escaped() {
    let text = Text("<script>alert(1)</script>".into());
    let html = render(move || view! { <InlineProse text chips=Signal::stored(Chips::new())/> });
    assert!(html.contains("&lt;script&gt;") && !html.contains("<script>"), "{html}");
}

#[test]
fn a_refusal_says_what_why_and_what_to_do() {
    let refusal = Refusal {
        kind: RefusalKind::Invalid,
        what: "could not ask the question".into(),
        why: "it is empty".into(),
        todo: "Write a sentence.".into(),
    };
    let error = Some(ApiError::Refused { refusal });
    let html = render(move || view! { <FormError error=Signal::stored(error)/> });
    assert!(
        html.contains("Could not ask the question: it is empty.")
            && html.contains("Write a sentence."),
        "{html}"
    );
}

#[test]
fn a_time_has_a_machine_readable_utc_value() {
    // 10 Sep 2026 13:30:00 UTC, by `date -u -d @1789047000`.
    let html =
        render(|| view! { <Timestamp at=Micros(1_789_047_000_000_000) form=TimeFormat::Full/> });
    assert_eq!(html, "<time datetime=\"2026-09-10T13:30:00Z\">10 Sep 2026 13:30:00 UTC</time>");
}

#[test]
fn a_command_id_changes_with_the_form_and_its_version() {
    let ids = [
        command_id("seed", "ask", 0),
        command_id("seed", "ask", 1),
        command_id("seed", "moment", 0),
        command_id("other", "ask", 0),
    ];
    let different: std::collections::BTreeSet<_> = ids.iter().collect();
    assert_eq!(different.len(), ids.len());
}
