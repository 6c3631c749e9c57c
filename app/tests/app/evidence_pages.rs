//! Server rendering of stream pages and item pages.

use crate::site::{extract, get, page};
use axum::http::StatusCode;

const STREAM: &str = "/i/lock-convoy/s/metrics";

/// Returns the HTML of one evidence card.
fn card(id: &str) -> String {
    extract(&page("ana", &format!("{STREAM}?e={id}")), "<article", "</article>").to_owned()
}

#[test]
fn the_owner_sees_the_query_form() {
    assert!(extract(&page("ana", STREAM), "id=\"run\"", ">").contains("/rpc/run-query"));
}

#[test]
fn the_coordinator_sees_an_explanation_instead_of_the_query_form() {
    let html = page("cora", STREAM);
    assert!(html.contains("You coordinate, so you ask instead of querying."));
    assert!(!html.contains("/rpc/run-query"));
}

#[test]
fn others_see_who_owns_the_stream() {
    let html = page("ben", STREAM);
    assert!(html.contains("ana runs this stream"));
    assert!(!html.contains("/rpc/run-query"));
}

#[test]
fn a_free_stream_can_be_queried() {
    let html = page("ben", "/i/lock-convoy/s/logs");
    assert!(html.contains("action=\"/rpc/explore\""));
}

#[test]
fn url_parameters_fill_the_form() {
    let html = page(
        "ana",
        &format!(
            "{STREAM}?text=up%20%3D%3D%200&from=2026-09-10%2013:00&to=2026-09-10%2016:00&step=60"
        ),
    );
    assert!(extract(&html, "<textarea name=\"text\"", "</textarea>").ends_with(">up == 0"));
    assert!(html.contains("10 Sep 2026 13:00:00 to 16:00:00 UTC, step 60 s, 181 points"));
}

#[test]
fn a_pasted_url_fills_the_form_without_javascript() {
    let html = page("ana", &format!("{STREAM}?paste=http://prometheus.example/graph"));
    assert!(extract(&html, "<textarea name=\"text\"", "</textarea>").ends_with(">pasted_query"));
    assert!(html.contains("The window was made absolute."));
}

#[test]
fn the_question_in_the_url_is_preselected() {
    let html = page("ana", &format!("{STREAM}?q=Q-1"));
    assert!(extract(&html, "id=\"run\"", "</form>").contains("name=\"question\" value=\"Q-1\""));
}

#[test]
fn each_outcome_has_its_own_label() {
    for (id, label) in [("E-1", "0.68 to 0.75"), ("E-2", "Unverified zero"), ("E-3", "No data")] {
        assert!(extract(&card(id), "class=\"headline", "</p>").contains(label), "{id}");
    }
}

#[test]
fn problems_are_explained_above_the_result() {
    for (id, text) in [
        ("E-1", "metric might not be a counter"),
        ("E-2", "Run a control query"),
        ("E-4", "Query failed: nobody answers"),
        ("E-4", "Check the source."),
        ("E-5", "2 of 5 shards did not answer"),
        ("E-6", "cancelled"),
    ] {
        assert!(extract(&card(id), "class=\"notice", "class=\"result").contains(text), "{id}");
    }
}

#[test]
fn a_pending_query_can_be_cancelled() {
    assert!(card("E-7").contains("/rpc/cancel-query"));
}

#[test]
fn a_rejected_query_shows_its_reason() {
    let html = page("ana", &format!("{STREAM}?list=queries"));
    assert!(extract(&html, "the query does not end", "</li>").contains("Not sent"));
}

#[test]
fn a_result_has_a_form_to_record_a_finding() {
    let card = card("E-1");
    let form = extract(
        &card,
        "<form method=\"post\" action=\"/rpc/record-finding-with-meaning\"",
        "</form>",
    );
    assert!(form.contains("name=\"evidence\" value=\"E-1\"") && form.contains("data-key=\"f\""));
}

#[test]
fn a_rerun_uses_the_same_window() {
    let card = card("E-1");
    let form = extract(&card, "<form method=\"post\" action=\"/rpc/run-query\"", "</form>");
    assert!(
        form.contains("name=\"rerun_of\" value=\"E-1\"")
            && form.contains("name=\"from\" value=\"2026-09-10 13:00:00Z\"")
    );
}

#[test]
fn a_chart_has_a_text_alternative_and_a_table() {
    let chart = card("E-1");
    assert!(chart.contains("data-spec=\"/i/lock-convoy/E-1/chart.json\""));
    assert!(chart.contains("aria-label=\"1 series, 2 points each"));
    assert!(card("E-1&view=table").contains("<td class=\"number\">0.68</td>"));
}

#[test]
fn log_lines_show_the_total_and_can_be_cited() {
    let card = card("E-5");
    assert!(card.contains("1 of 10,000 or more lines"));
    assert!(card.contains("Cite E-5:1"));
}

#[test]
fn an_unreadable_result_does_not_break_the_page() {
    assert!(card("E-4").contains("reference 4711"));
}

#[test]
fn missing_reasoning_is_shown() {
    let html = page("ana", "/i/lock-convoy/F-1");
    assert!(extract(&html, "<dt>Reasoning", "</dd>").contains("Not recorded"));
}

#[test]
fn a_retracted_finding_is_struck_through_with_its_reason() {
    let html = page("ana", STREAM);
    let finding = extract(&html, "id=\"F-2\"", "</li>");
    assert!(extract(finding, "Retracted", "</p>").contains("The metric always reads zero here."));
    assert!(extract(finding, "<s>", "</s>").contains("The request queue is fine."));
}

#[test]
fn a_stream_without_a_source_takes_other_evidence() {
    let html = page("ben", "/i/lock-convoy/s/room");
    assert!(html.contains("?dialog=attach") && html.contains("Three thread dumps"));
}

#[test]
fn every_kind_of_id_has_a_page() {
    let pages = [
        ("E-1", "Evidence E-1"),
        ("E-8", "Pasted text"),
        ("Q-1", "Question Q-1"),
        ("F-1", "Finding F-1"),
        ("R-1", "Retraction R-1"),
        ("N-1", "Note N-1"),
        ("M-1", "Timeline entry M-1"),
    ];
    for (id, heading) in pages {
        assert!(page("ben", &format!("/i/lock-convoy/{id}")).contains(heading), "{id}");
    }
}

#[test]
fn the_page_of_a_run_has_its_remarks_its_source_and_its_request() {
    let html = page("ben", "/i/lock-convoy/E-1");
    for expected in [
        "metric might not be a counter",
        "Prometheus 3.16.0",
        "timeout 20 s",
        "curl -G $PROMETHEUS",
        "/i/lock-convoy/E-1/raw",
        "388",
    ] {
        assert!(html.contains(expected), "{expected}");
    }
}

#[test]
fn an_item_that_depends_on_a_retracted_claim_is_flagged() {
    assert!(page("ben", "/i/lock-convoy/N-1").contains("Depends on a retracted claim"));
}

#[test]
fn unknown_ids_return_404() {
    for id in ["E-99", "Z-1", "nothing"] {
        assert_eq!(get("ben", &format!("/i/lock-convoy/{id}")).0, StatusCode::NOT_FOUND, "{id}");
    }
}
