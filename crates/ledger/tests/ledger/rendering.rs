//! The HTML and the Markdown of a report and of its proofs.

use evidence::time::Micros;
use ledger::id::EvidenceId;
use pulldown_cmark::{Event, Options, Parser, Tag};
use report::model::Report;
use report::{ImageUrls, ReportExport, ReportMedia};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use views::proof::{Proof, ProofRequest, Proofs};

const EXPORT: ReportExport<'static> = ReportExport::new("Ada", "00ff", true);
const HOSTILE: &str = "<script>x</script>\n```\n# [a](https://a.example)";

fn parse<T: DeserializeOwned>(value: Value) -> T {
    serde_json::from_value(value).expect("a value of that type")
}

/// A report of one section, in which E-9 and E-2 are the first two of five references.
struct Sample {
    report: Report,
    proofs: Proofs,
    images: ImageUrls,
}

impl Sample {
    fn new(content: Value) -> Self {
        let references = [9, 2, 3, 4, 1].map(|number| {
            json!({
                "evidence": EvidenceId(number), "title": "Heap", "origin": "Metrics",
                "query": "a|b", "hash": "ab12", "tags": [],
            })
        });
        let section = json!({
            "anchor": "steps", "heading": "How it happened", "placement": "account",
            "content": [content],
        });
        let report = parse(json!({
            "profile": "internal", "title": "Outage", "date": "3 May 2026", "facts": [],
            "sections": [section], "references": references,
            "lint": [], "open_points": [], "retracted": [], "seq": 7,
        }));
        Self { report, proofs: Proofs::new(), images: ImageUrls::new() }
    }

    fn with_text(text: &str) -> Self {
        Self::new(json!({ "block": { "prose": text } }))
    }

    /// Each step has a proof of E-9 with the given content.
    fn with_steps(steps: &[(&str, Value)]) -> Self {
        let request = |text: &str| json!({ "claim": { "text": text, "evidence": [] } });
        let to_step = |(text, _): &(&str, Value)| {
            json!({
                "role": "Effect", "time": "", "text": text, "tags": [], "retracted": [],
                "proof": { "request": request(text), "cautions": [] },
            })
        };
        let mut sample =
            Self::new(json!({ "steps": steps.iter().map(to_step).collect::<Vec<_>>() }));
        for (text, content) in steps {
            sample
                .proofs
                .insert(parse::<ProofRequest>(request(text)), create_proof(content.clone()));
        }
        sample
    }

    fn media(&self) -> ReportMedia<'_> {
        ReportMedia::new(&self.proofs, &self.images)
    }

    fn html(&self) -> String {
        self.report.to_html(self.media(), EXPORT, "")
    }

    fn markdown(&self) -> String {
        self.report.to_markdown(self.media(), EXPORT)
    }
}

fn create_proof(content: Value) -> Proof {
    Proof::new(EvidenceId(9), "Errors".into(), "35 lines".into(), parse(content))
}

#[track_caller]
fn assert_contains(text: &str, expected: &str) {
    assert!(text.contains(expected), "no {expected:?} in:\n{text}");
}

#[test]
fn cited_evidence_is_a_number_without_parentheses() {
    for (text, expected) in [
        ("Heap is full (E-2, E-9:4, E-9).", "Heap is full [1, 2]."),
        ("Unlike E-2, E-9 is flat", "Unlike [2], [1] is flat"),
        ("Slow (see E-9) and late (E-2)", "Slow (see [1]) and late [2]"),
        ("Gate E-5 is closed (E-5)", "Gate E-5 is closed (E-5)"),
        ("A cache E-2:20 E-2:28 (E-9).", "A cache [1, 2]."),
        ("Slow (E-1, E-4, E-3, E-2)", "Slow [2–5]"),
        ("500 orders (E-9; an estimate).", "500 orders [1] (an estimate)."),
        ("E-9: flat", "\\[1]: flat"),
    ] {
        assert_contains(&Sample::with_text(text).markdown(), &format!("\n{expected}\n"));
    }
    assert_contains(
        &Sample::with_text("Full (E-2).").html(),
        "Full\u{a0}<span class=\"ref\">[<a href=\"#E-2\" title=\"Heap\">2</a>]</span>.",
    );
}

#[test]
fn a_doubtful_number_is_tagged_where_it_stands() {
    let html =
        Sample::with_text("About 300 KB **(differs from the cited evidence)** stays **(all)**")
            .html();
    assert_contains(
        &html,
        "About <u>300 KB</u> <span class=\"tag tag-doubt\">Differs from the cited evidence</span> stays \
         <b>(all)</b>",
    );
}

#[test]
fn an_identical_proof_is_shown_once_and_then_cited() {
    let log = json!({ "log": [{ "level": "ERROR", "message": "pool is empty" }] });
    let sample = Sample::with_steps(&[("First (E-9, E-2)", log.clone()), ("Second (E-9)", log)]);
    assert_contains(
        &sample.markdown(),
        "### 1. Effect\n\nFirst [1, 2]\n\n**Errors** · 35 lines [1]\n\n```\nERROR pool is empty\n```\n\n\
         ### 2. Effect\n\nSecond [1]\n\n---",
    );
    assert_eq!(sample.html().matches("pool is empty").count(), 1);
}

#[test]
fn the_text_of_every_kind_of_proof_stays_text() {
    let interval = json!({ "start": 0, "end": 8000 });
    let exception = json!({ "name": HOSTILE, "message": HOSTILE, "frame": HOSTILE });
    let mark = json!({ "interval": interval, "label": HOSTILE, "is_failure": true });
    for content in [
        json!({ "code": [{ "number": 4, "kind": "added", "text": HOSTILE, "is_cited": true }] }),
        json!({ "log": [{ "level": HOSTILE, "message": HOSTILE, "exception": exception }] }),
        json!({ "table": { "columns": [HOSTILE], "rows": [{ "cells": [HOSTILE], "is_cited": true }] } }),
        json!({ "reported": [HOSTILE] }),
        json!({ "trace": [{
            "depth": 0, "service": HOSTILE, "operation": HOSTILE, "interval": interval,
            "has_end": true, "marks": [mark],
        }] }),
    ] {
        let proof = Proof::new(EvidenceId(9), HOSTILE.into(), HOSTILE.into(), parse(content));
        for html in [proof.to_html("/i/a", None), proof.to_line_html()] {
            assert!(html.contains("&lt;script&gt;") && !html.contains("<script"), "{html}");
        }
        let markdown = proof.to_markdown();
        let is_markup = |event: Event<'_>| {
            matches!(
                event,
                Event::Html(_)
                    | Event::InlineHtml(_)
                    | Event::Start(Tag::Heading { .. } | Tag::Link { .. })
            )
        };
        assert!(!Parser::new_ext(&markdown, Options::ENABLE_TABLES).any(is_markup), "{markdown}");
    }
}

#[test]
fn a_title_cannot_leave_the_page_footer() {
    let mut sample = Sample::with_text("Text");
    sample.report.title = "a'\"};\\\n</b".into();
    assert_contains(
        &sample.html(),
        "style=\"--page-title:'Post-mortem · a\\27 \\22 \\7d \\3b \\5c  \\3c \\2f b'\">",
    );
}

#[test]
fn only_a_page_of_inquest_invites_to_pick_lines() {
    let sample = Sample::with_steps(&[("Slow (E-9)", json!("no_matching_lines"))]);
    assert_contains(
        &sample.report.render_article(sample.media(), "/i/a"),
        "href=\"/i/a/E-9\">Pick",
    );
    for export in [sample.html(), sample.markdown()] {
        assert!(export.contains("35 lines") && !export.contains("Pick"), "{export}");
    }
}

#[test]
fn two_charts_of_the_same_evidence_have_their_own_files() {
    let chart =
        |svg: &str| json!({ "chart": { "html": "", "svg": svg, "description": "Rises to 9 s." } });
    let sample = Sample::with_steps(&[("A", chart("<svg>a</svg>")), ("B", chart("<svg>b</svg>"))]);
    let files = sample.report.list_chart_files(&sample.proofs);
    let paths: Vec<&str> = files.iter().map(|(path, _)| path.as_str()).collect();
    assert_eq!(paths, ["charts/E-9.svg", "charts/E-9-2.svg"]);
    for path in paths {
        assert_contains(&sample.markdown(), &format!("![Errors]({path})\n\nRises to 9 s."));
    }
}

#[test]
fn a_query_stays_in_its_cell_of_the_appendix() {
    let markdown = Sample::new(json!("references")).markdown();
    assert_contains(&markdown, "| [2] | Heap | Metrics | `a\\|b` | E-2 |\n");
    assert!(markdown.ends_with("Hash of the record: `00ff`\n"), "{markdown}");
}

#[test]
fn evidence_of_the_hypothesis_says_so_in_its_caption_or_is_left_out() {
    let request = json!({ "claim": { "text": "The pool is empty", "evidence": [] } });
    let placed = json!({ "request": request, "cautions": [], "is_of_hypothesis": true });
    let mut sample = Sample::new(json!({ "proof": placed }));
    sample.proofs.insert(parse(request.clone()), create_proof(json!({ "reported": ["empty"] })));
    assert_contains(&sample.markdown(), "**Errors** · Cited by the hypothesis itself · 35 lines");
    sample.proofs.insert(parse(request), create_proof(json!("no_matching_lines")));
    assert!(!sample.markdown().contains("35 lines"));
    assert!(!sample.html().contains("35 lines"));
}

#[test]
fn a_step_without_a_role_is_named_by_its_number() {
    let step = |time: &str| json!({ "role": "", "time": time, "text": "Full", "tags": [], "retracted": [] });
    let sample = Sample::new(json!({ "steps": [step(""), step("13:05")] }));
    assert_contains(&sample.markdown(), "### Step 1\n\nFull\n\n### Step 2, 13:05\n");
}

#[test]
fn customers_get_an_incident_report() {
    let mut sample = Sample::with_text("We are sorry.");
    sample.report.profile = parse(json!("customer"));
    assert_contains(&sample.markdown(), "# Outage\n\nIncident report · 3 May 2026");
    assert!(!sample.html().contains("Post-mortem"));
    sample.report.title = "Incident report".into();
    assert_contains(&sample.markdown(), "# Incident report\n\n3 May 2026");
    assert_contains(&sample.html(), "<title>Incident report</title>");
}

#[test]
fn log_entries_from_another_day_are_dated() {
    let noon_of = |day: i64| Micros::from_secs((day - 1) * 86_400 + 43_200);
    let date = |days: &[i64]| {
        let entries = days.iter().map(|day| json!({ "at": noon_of(*day), "message": "full" }));
        let mut proof = create_proof(json!({ "log": entries.collect::<Vec<_>>() }));
        proof.date_entries(noon_of(2));
        format!("{}: {}", proof.detail, proof.to_text())
    };
    assert_eq!(date(&[2]), "35 lines: 12:00:00 full");
    assert_eq!(date(&[1]), "35 lines · On 1 Jan 1970: 12:00:00 full");
    assert_eq!(date(&[2, 3]), "35 lines: 2 Jan 1970 12:00:00 full\n3 Jan 1970 12:00:00 full");
}

#[test]
fn a_sentence_that_cites_only_its_proof_leaves_the_number_to_it() {
    let log = json!({ "log": [{ "level": "ERROR", "message": "pool is empty" }] });
    let sample = Sample::with_steps(&[("First (E-9)", log)]);
    assert_contains(&sample.markdown(), "First\n\n**Errors** · 35 lines [1]");
}
