//! Server rendering of the war room, sign-in and join pages, which must work without JavaScript.

use crate::site::page;

const ROOM: &str = "/i/lock-convoy";

/// Returns the HTML from `from` up to the next `to`.
fn extract<'a>(html: &'a str, from: &str, to: &str) -> &'a str {
    let start = html.find(from).unwrap_or_else(|| panic!("the page has no {from}"));
    let rest = &html[start..];
    &rest[..rest.find(to).unwrap_or_else(|| panic!("nothing ends {from}"))]
}

/// Returns the HTML of one entry in the incident note.
fn entry(id: &str) -> String {
    extract(&page("cora", ROOM), &format!("<article id=\"{id}\""), "</article>").to_owned()
}

#[test]
fn the_impact_comes_before_the_streams() {
    let html = page("ben", ROOM);
    assert!(html.find("id=\"h-impact\"").unwrap() < html.find("id=\"streams\"").unwrap());
}

#[test]
fn a_retraction_is_shown_next_to_its_claim() {
    let retracted = entry("F-2");
    assert!(retracted.contains("<s>The request queue is fine.</s>"), "{retracted}");
    let aside = extract(&retracted, "<aside aria-label=\"Retraction R-1\"", "</aside>");
    assert!(aside.contains("R-1") && aside.contains("fell ") && aside.contains("E-1"), "{aside}");
}

#[test]
fn a_paragraph_citing_a_retracted_claim_is_flagged() {
    let marked = entry("N-1");
    assert!(
        marked.contains("Cites a fallen claim") && marked.contains("id id-n is-marked"),
        "{marked}"
    );
}

#[test]
fn a_finding_names_its_stream_and_no_person() {
    let active = entry("F-1");
    assert!(active.contains("metrics") && !active.contains("ana"), "{active}");
}

#[test]
fn a_url_parameter_opens_the_paragraph_editor() {
    let html = page("cora", &format!("{ROOM}?edit=N-1"));
    let form = extract(&html, "<form method=\"post\" action=\"/rpc/revise-paragraph\"", "</form>");
    assert!(
        form.contains("name=\"bases\"") && form.contains(">The queue is no cause F-2.</textarea>"),
        "{form}"
    );
}

#[test]
fn every_form_has_a_unique_command_id() {
    let html = page("cora", ROOM);
    let ids: Vec<&str> = html
        .match_indices("name=\"command_id\"")
        .map(|(at, _)| extract(&html[at..], "value=\"", "\">"))
        .collect();
    let different: std::collections::BTreeSet<_> = ids.iter().collect();
    assert!(ids.len() > 5 && ids.len() == different.len(), "{ids:?}");
}

#[test]
fn the_coordinator_can_change_state_and_severity() {
    let html = page("cora", ROOM);
    assert!(html.contains("/rpc/change-state") && html.contains("/rpc/change-severity"));
}

#[test]
fn others_cannot_change_the_state() {
    assert!(!page("ana", ROOM).contains("/rpc/change-state"));
}

#[test]
fn the_coordinator_sees_why_queries_are_unavailable() {
    let html = page("cora", ROOM);
    assert!(html.contains("You coordinate, so no query can be run from this screen"));
}

#[test]
fn the_stream_owner_is_alerted_to_an_unseen_question() {
    let html = page("ana", ROOM);
    assert!(extract(&html, "class=\"needs\"", "</p>").contains("Q-1"));
}

#[test]
fn the_title_counts_items_that_need_attention() {
    let html = page("ana", ROOM);
    let title = extract(&html, "<title>", "</title>");
    assert!(
        title.starts_with("<title>(") && title.ends_with("War room, lock-convoy, Inquest"),
        "{title}"
    );
}

#[test]
fn a_question_unseen_for_more_than_five_minutes_stands_out() {
    // The question was asked just after 16:00, and the page is rendered at 17:00.
    let html = page("cora", ROOM);
    assert!(
        extract(&html, "id=\"streams\"", "id=\"note\"")
            .contains("<span class=\"st st-warn\">not seen for")
    );
}

#[test]
fn a_waiting_query_is_shown_with_its_asker() {
    let html = page("cora", ROOM);
    let runs = extract(&html, "<ul class=\"runs\">", "</ul>");
    assert!(runs.contains("E-7") && runs.contains("asked by ana"), "{runs}");
}

#[test]
fn a_historical_page_starts_with_a_banner() {
    let html = page("cora", &format!("{ROOM}?at=2026-09-10T16:30:00Z"));
    let banner = extract(&html, "class=\"when-is\"", "</a>");
    assert!(
        banner.contains("10 Sep 2026 16:30:00 UTC") && banner.contains(&format!("href=\"{ROOM}\"")),
        "{banner}"
    );
    assert!(
        html.contains("class=\"frame past\"")
            && html.find("class=\"when-is\"") < html.find("<main")
    );
}

#[test]
fn a_current_page_has_no_history_banner() {
    let html = page("cora", ROOM);
    assert!(!html.contains("when-is") && !html.contains("frame past"));
}

#[test]
fn an_invalid_time_is_reported() {
    let html = page("cora", &format!("{ROOM}?at=now-3h"));
    assert!(html.contains("which can't be read, so this is now") && !html.contains("when-is"));
}

#[test]
fn every_script_has_a_nonce() {
    let html = page("cora", ROOM);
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
    assert!(
        form.contains("value=\"s3cret\"") && form.matches("type=\"text\"").count() == 1,
        "{form}"
    );
}
