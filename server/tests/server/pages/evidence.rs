//! Server rendering of stream pages and item pages.

use super::incident::SLUG;
use super::{Site, extract};
use ledger::id::{EvidenceId, Slug};
use reqwest::StatusCode;

const STREAM: &str = "/i/lock-convoy/s/metrics";

/// Returns the HTML of one evidence card.
async fn card(site: &Site, id: &str) -> String {
    extract(&site.page("ana", &format!("{STREAM}?e={id}")).await, "<article", "</article>")
        .to_owned()
}

#[tokio::test(flavor = "multi_thread")]
async fn the_owner_sees_the_query_form() {
    let site = Site::start().await;
    assert!(extract(&site.page("ana", STREAM).await, "id=\"run\"", ">").contains("/rpc/run-query"));
}

#[tokio::test(flavor = "multi_thread")]
async fn the_coordinator_sees_an_explanation_instead_of_the_query_form() {
    let site = Site::start().await;
    let html = site.page("cora", STREAM).await;
    assert!(html.contains("You coordinate, so you ask instead of querying."));
    assert!(!html.contains("/rpc/run-query"));
}

#[tokio::test(flavor = "multi_thread")]
async fn others_see_who_owns_the_stream() {
    let site = Site::start().await;
    let html = site.page("ben", STREAM).await;
    assert!(html.contains("ana runs this stream"));
    assert!(!html.contains("/rpc/run-query"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_free_stream_can_be_queried() {
    let site = Site::start().await;
    let html = site.page("ben", "/i/lock-convoy/s/logs").await;
    assert!(html.contains("action=\"/rpc/explore\""));
}

#[tokio::test(flavor = "multi_thread")]
async fn url_parameters_fill_the_form() {
    let site = Site::start().await;
    let html = site.page(
        "ana",
        &format!(
            "{STREAM}?text=up%20%3D%3D%200&from=2026-09-10%2013:00&to=2026-09-10%2016:00&step=60"
        ),
    ).await;
    assert!(extract(&html, "<textarea name=\"text\"", "</textarea>").ends_with(">up == 0"));
    assert!(html.contains("10 Sep 2026 13:00:00 to 16:00:00 UTC, step 60 s, 181 points"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_pasted_url_fills_the_form_without_javascript() {
    let site = Site::start().await;
    let html = site
        .page(
            "ana",
            &format!(
                "{STREAM}?paste=http://prometheus.example/api/v1/query%3Fquery%3Dpasted_query"
            ),
        )
        .await;
    assert!(extract(&html, "<textarea name=\"text\"", "</textarea>").ends_with(">pasted_query"));
    assert!(html.contains("now was made absolute: 2026-09-10T17:00:00"));
}

#[tokio::test(flavor = "multi_thread")]
async fn the_question_in_the_url_is_preselected() {
    let site = Site::start().await;
    let html = site.page("ana", &format!("{STREAM}?q=Q-1")).await;
    assert!(extract(&html, "id=\"run\"", "</form>").contains("name=\"question\" value=\"Q-1\""));
}

#[tokio::test(flavor = "multi_thread")]
async fn each_outcome_has_its_own_label() {
    let site = Site::start().await;
    for (id, label) in [("E-1", "0.68 to 0.75"), ("E-2", "Unverified zero"), ("E-3", "No data")] {
        assert!(
            extract(&card(&site, id).await, "class=\"headline", "</p>").contains(label),
            "{id}"
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn problems_are_explained_above_the_result() {
    let site = Site::start().await;
    for (id, text) in [
        ("E-1", "metric might not be a counter"),
        ("E-2", "Run a control query"),
        ("E-4", "Query failed: nobody answers"),
        ("E-4", "Check the source."),
        ("E-5", "2 of 5 shards did not answer"),
        ("E-6", "cancelled"),
    ] {
        assert!(
            extract(&card(&site, id).await, "class=\"notice", "class=\"result").contains(text),
            "{id}"
        );
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_pending_query_can_be_cancelled() {
    let site = Site::start().await;
    assert!(card(&site, "E-7").await.contains("/rpc/cancel-query"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_rejected_query_shows_its_reason() {
    let site = Site::start().await;
    let html = site.page("ana", &format!("{STREAM}?list=queries")).await;
    assert!(extract(&html, "the query does not end", "</li>").contains("Not sent"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_result_has_a_form_to_record_a_finding() {
    let site = Site::start().await;
    let card = card(&site, "E-1").await;
    let form = extract(
        &card,
        "<form method=\"post\" action=\"/rpc/record-finding-with-meaning\"",
        "</form>",
    );
    assert!(form.contains("name=\"evidence\" value=\"E-1\"") && form.contains("data-key=\"f\""));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_rerun_uses_the_same_window() {
    let site = Site::start().await;
    let card = card(&site, "E-1").await;
    let form = extract(&card, "<form method=\"post\" action=\"/rpc/run-query\"", "</form>");
    assert!(
        form.contains("name=\"rerun_of\" value=\"E-1\"")
            && form.contains("name=\"from\" value=\"2026-09-10 13:00:00Z\"")
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_chart_has_a_text_alternative_and_a_table() {
    let site = Site::start().await;
    let chart = card(&site, "E-1").await;
    assert!(chart.contains("data-spec=\"/i/lock-convoy/E-1/chart.json\""));
    assert!(chart.contains("aria-label=\"1 series, 2 points each"));
    assert!(card(&site, "E-1&view=table").await.contains("<td class=\"number\">0.68</td>"));
}

#[tokio::test(flavor = "multi_thread")]
async fn log_lines_show_the_total_and_can_be_cited() {
    let site = Site::start().await;
    let html = site.page("dan", "/i/lock-convoy/s/clients?e=E-9").await;
    let card = extract(&html, "<article", "</article>");
    assert!(card.contains("1 of 10,000 or more lines"));
    assert!(card.contains("Cite E-9:1"));
}

#[tokio::test(flavor = "multi_thread")]
async fn an_unreadable_result_does_not_break_the_page() {
    let site = Site::start().await;
    let ledger = site.engine.incidents.ledger_at(&Slug(SLUG.into())).await.unwrap();
    let state = site.engine.incidents.state(&ledger).await.unwrap();
    let response = state.evidence.get(&EvidenceId(1)).unwrap().blob().unwrap();
    site.engine.bodies.remove(&ledger, &response.body).await.unwrap();
    let card = card(&site, "E-1").await;
    assert!(
        extract(&card, "Could not load this result", "</div>").contains("reference "),
        "{card}"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn missing_reasoning_is_shown() {
    let site = Site::start().await;
    let html = site.page("ana", "/i/lock-convoy/F-1").await;
    assert!(extract(&html, "<dt>Reasoning", "</dd>").contains("Not recorded"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_retracted_finding_is_struck_through_with_its_reason() {
    let site = Site::start().await;
    let html = site.page("ana", STREAM).await;
    let finding = extract(&html, "id=\"F-2\"", "</li>");
    assert!(extract(finding, "Retracted", "</p>").contains("The metric always reads zero here."));
    assert!(extract(finding, "<s>", "</s>").contains("The request queue is fine."));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_stream_without_a_source_takes_other_evidence() {
    let site = Site::start().await;
    let html = site.page("ben", "/i/lock-convoy/s/room").await;
    assert!(html.contains("?dialog=attach") && html.contains("Three thread dumps"));
}

#[tokio::test(flavor = "multi_thread")]
async fn every_kind_of_id_has_a_page() {
    let site = Site::start().await;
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
        assert!(site.page("ben", &format!("/i/lock-convoy/{id}")).await.contains(heading), "{id}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_page_of_a_run_has_its_remarks_its_source_and_its_request() {
    let site = Site::start().await;
    let html = site.page("ben", "/i/lock-convoy/E-1").await;
    for expected in [
        "metric might not be a counter",
        "Prometheus 3.16.0",
        "timeout 20 s",
        "curl ",
        "/prometheus/api/v1/query_range",
        "/i/lock-convoy/E-1/raw",
        "388",
    ] {
        assert!(html.contains(expected), "{expected}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_item_that_depends_on_a_retracted_claim_is_flagged() {
    let site = Site::start().await;
    assert!(site.page("ben", "/i/lock-convoy/N-1").await.contains("Depends on a retracted claim"));
}

#[tokio::test(flavor = "multi_thread")]
async fn unknown_ids_return_404() {
    let site = Site::start().await;
    for id in ["E-99", "Z-1", "nothing"] {
        assert_eq!(
            site.get("ben", &format!("/i/lock-convoy/{id}")).await.status(),
            StatusCode::NOT_FOUND,
            "{id}"
        );
    }
}
