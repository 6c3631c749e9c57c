//! Server rendering of the overview, sign-in and join pages, which must work without JavaScript.

use crate::site::{extract, page};

const OVERVIEW: &str = "/i/lock-convoy";

/// Returns the HTML of one entry in the incident note.
fn entry(id: &str) -> String {
    extract(&page("cora", OVERVIEW), &format!("<article id=\"{id}\""), "</article>").to_owned()
}

#[test]
fn an_impact_that_nobody_wrote_has_no_box() {
    let html = page("ben", OVERVIEW);
    assert!(html.contains("id=\"note\"") && !html.contains(">Impact<"));
}

#[test]
fn a_retraction_is_shown_next_to_its_claim() {
    let html = entry("F-2");
    assert!(extract(&html, "<s>", "</s>").contains("The request queue is fine."));
    let notice = extract(&html, "class=\"retraction\"", "</div>");
    assert!(notice.contains("R-1") && notice.contains("E-1"), "{notice}");
}

#[test]
fn a_paragraph_citing_a_retracted_claim_is_flagged() {
    let html = entry("N-1");
    assert!(
        html.contains("Depends on a retracted claim") && html.contains("chip retracted"),
        "{html}"
    );
}

#[test]
fn a_finding_names_its_stream() {
    let active = entry("F-1");
    assert!(active.contains("metrics"), "{active}");
}

#[test]
fn a_url_parameter_opens_the_paragraph_editor() {
    let html = page("cora", &format!("{OVERVIEW}?dialog=edit-note&item=N-1"));
    let form =
        extract(&html, "<form method=\"post\" action=\"/rpc/revise-paragraph?base=", "</form>");
    assert!(
        form.contains("name=\"bases\"") && form.contains(">The queue is no cause F-2.</textarea>"),
        "{form}"
    );
}

#[test]
fn every_form_has_a_unique_command_id() {
    let html = page("cora", &format!("{OVERVIEW}?dialog=ask"));
    let ids: Vec<&str> = html
        .match_indices("name=\"command_id\"")
        .map(|(at, _)| extract(&html[at..], "value=\"", "\">"))
        // Menu items get their ID when they are submitted.
        .filter(|id| !id.contains("-menu-"))
        .collect();
    let different: std::collections::BTreeSet<_> = ids.iter().collect();
    assert!(ids.len() > 1 && ids.len() == different.len(), "{ids:?}");
}

#[test]
fn the_coordinator_can_change_state_and_severity() {
    let html = page("cora", OVERVIEW);
    assert!(
        html.contains("dialog=change-status")
            && html.contains("dialog=change-severity")
            && html.contains("dialog=update-status"),
        "{html}"
    );
}

#[test]
fn others_can_change_only_the_status_an_hour_after_the_coordinator_last_wrote() {
    let html = page("ana", OVERVIEW);
    assert!(html.contains("dialog=change-status"));
    assert!(!html.contains("dialog=change-severity") && !html.contains("dialog=update-status"));
}

#[test]
fn only_the_stream_owner_is_offered_a_query() {
    assert!(page("ana", OVERVIEW).contains("Run a query"));
    assert!(!page("cora", OVERVIEW).contains("Run a query"));
}

#[test]
fn the_stream_owner_is_alerted_to_an_unseen_question() {
    let html = page("ana", &format!("{OVERVIEW}?dialog=inbox"));
    assert!(extract(&html, "<dialog", "</dialog>").contains("Q-1"));
}

#[test]
fn the_title_counts_items_that_need_attention() {
    let html = page("ana", OVERVIEW);
    let title = extract(&html, "<title>", "</title>");
    assert!(title.starts_with("<title>(") && title.contains("asks you"), "{title}");
    assert!(title.contains(" · Overview · Publisher"), "{title}");
}

#[test]
fn a_question_unseen_for_more_than_five_minutes_stands_out() {
    // The question was asked just after 16:00, and the page is rendered at 17:00.
    let html = page("cora", &format!("{OVERVIEW}?tab=questions"));
    let row = extract(&html, "Which listener is starved?", "</li>");
    assert!(["Unread", "metrics", "59\u{a0}min"].iter().all(|part| row.contains(part)), "{row}");
}

#[test]
fn a_waiting_query_is_shown_with_its_asker() {
    let html = page("cora", &format!("{OVERVIEW}?tab=activity"));
    assert!(extract(&html, "ana is running a query", "</li>").contains("E-7"));
}

#[test]
fn a_historical_page_starts_with_a_banner() {
    let html = page("cora", &format!("{OVERVIEW}?at=2026-09-10T16:30:00Z"));
    let banner = extract(&html, "class=\"as-of\"", "<main");
    assert!(
        banner.contains("10 Sep 2026 16:30:00 UTC") && banner.contains("Back to live"),
        "{banner}"
    );
    assert!(!html.contains("/rpc/write-paragraph"));
}

#[test]
fn a_current_page_has_no_history_banner() {
    assert!(!page("cora", OVERVIEW).contains("Back to live"));
}

#[test]
fn an_invalid_time_is_reported() {
    let html = page("cora", &format!("{OVERVIEW}?at=now-3h"));
    assert!(html.contains("Showing live data.") && !html.contains("Back to live"));
}

#[test]
fn every_script_has_a_nonce() {
    let html = page("cora", OVERVIEW);
    let scripts = html.matches("<script").count();
    assert_eq!(
        html.matches("<script nonce=").count()
            + html.matches("<script type=\"module\" nonce=").count(),
        scripts,
        "{html}"
    );
}

#[test]
fn the_sign_in_page_has_a_plain_form() {
    let html = page("cora", "/sign-in?next=/i/lock-convoy");
    let form = extract(&html, "<form method=\"post\" action=\"/rpc/sign-in\"", "</form>");
    assert!(
        form.contains("name=\"next\" value=\"/i/lock-convoy\"")
            && form.contains("type=\"password\""),
        "{form}"
    );
}

#[test]
fn a_join_link_asks_for_a_name_only() {
    let html = page("", "/join/s3cret");
    let form = extract(&html, "<form method=\"post\" action=\"/rpc/join\"", "</form>");
    assert!(form.contains("value=\"s3cret\"") && form.matches("<label").count() == 1, "{form}");
}
