//! Server rendering of the overview, sign-in and join pages, which must work without JavaScript.

use super::incident::SLUG;
use super::{Site, extract};
use ledger::id::Slug;
use ledger::model::event::Role;
use services::MemberService;

const OVERVIEW: &str = "/i/lock-convoy";

/// Returns the HTML of one entry in the incident note.
async fn entry(site: &Site, id: &str) -> String {
    extract(&site.page("cora", OVERVIEW).await, &format!("<article id=\"{id}\""), "</article>")
        .to_owned()
}

#[tokio::test(flavor = "multi_thread")]
async fn an_impact_that_nobody_wrote_has_no_box() {
    let site = Site::start().await;
    let html = site.page("ben", OVERVIEW).await;
    assert!(html.contains("id=\"note\"") && !html.contains(">Impact<"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_retraction_is_shown_next_to_its_claim() {
    let site = Site::start().await;
    let html = entry(&site, "F-2").await;
    assert!(extract(&html, "<s>", "</s>").contains("The request queue is fine."));
    let notice = extract(&html, "class=\"retraction\"", "</div>");
    assert!(notice.contains("R-1") && notice.contains("E-1"), "{notice}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_paragraph_citing_a_retracted_claim_is_flagged() {
    let site = Site::start().await;
    let html = entry(&site, "N-1").await;
    assert!(
        html.contains("Depends on a retracted claim") && html.contains("chip retracted"),
        "{html}"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_finding_names_its_stream() {
    let site = Site::start().await;
    let active = entry(&site, "F-1").await;
    assert!(active.contains("metrics"), "{active}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_url_parameter_opens_the_paragraph_editor() {
    let site = Site::start().await;
    let html = site.page("cora", &format!("{OVERVIEW}?dialog=edit-note&item=N-1")).await;
    let form =
        extract(&html, "<form method=\"post\" action=\"/rpc/revise-paragraph?base=", "</form>");
    assert!(
        form.contains("name=\"bases\"") && form.contains(">The queue is no cause F-2.</textarea>"),
        "{form}"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn every_form_has_a_unique_command_id() {
    let site = Site::start().await;
    let html = site.page("cora", &format!("{OVERVIEW}?dialog=ask")).await;
    let ids: Vec<&str> = html
        .match_indices("name=\"command_id\"")
        .map(|(at, _)| extract(&html[at..], "value=\"", "\">"))
        // Menu items get their ID when they are submitted.
        .filter(|id| !id.contains("-menu-"))
        .collect();
    let different: std::collections::BTreeSet<_> = ids.iter().collect();
    assert!(ids.len() > 1 && ids.len() == different.len(), "{ids:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn the_coordinator_can_change_state_and_severity() {
    let site = Site::start().await;
    let html = site.page("cora", OVERVIEW).await;
    assert!(
        html.contains("dialog=change-status")
            && html.contains("dialog=change-severity")
            && html.contains("dialog=update-status"),
        "{html}"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn others_can_change_only_the_status_an_hour_after_the_coordinator_last_wrote() {
    let site = Site::start().await;
    let html = site.page("ana", OVERVIEW).await;
    assert!(html.contains("dialog=change-status"));
    assert!(!html.contains("dialog=change-severity") && !html.contains("dialog=update-status"));
}

#[tokio::test(flavor = "multi_thread")]
async fn only_the_stream_owner_is_offered_a_query() {
    let site = Site::start().await;
    assert!(site.page("ana", OVERVIEW).await.contains("Run a query"));
    assert!(!site.page("cora", OVERVIEW).await.contains("Run a query"));
}

#[tokio::test(flavor = "multi_thread")]
async fn the_stream_owner_is_alerted_to_an_unseen_question() {
    let site = Site::start().await;
    let html = site.page("ana", &format!("{OVERVIEW}?dialog=inbox")).await;
    assert!(extract(&html, "<dialog", "</dialog>").contains("Q-1"));
}

#[tokio::test(flavor = "multi_thread")]
async fn the_title_counts_items_that_need_attention() {
    let site = Site::start().await;
    let html = site.page("ana", OVERVIEW).await;
    let title = extract(&html, "<title>", "</title>");
    assert!(title.starts_with("<title>(") && title.contains("asks you"), "{title}");
    assert!(title.contains(" · Overview · Publisher"), "{title}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_question_unseen_for_more_than_five_minutes_stands_out() {
    let site = Site::start().await;
    // The question was asked just after 16:00, and the page is rendered at 17:00.
    let html = site.page("cora", &format!("{OVERVIEW}?tab=questions")).await;
    let row = extract(&html, "Which listener is starved?", "</li>");
    assert!(["Unread", "metrics", "59\u{a0}min"].iter().all(|part| row.contains(part)), "{row}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_historical_page_starts_with_a_banner() {
    let site = Site::start().await;
    let html = site.page("cora", &format!("{OVERVIEW}?at=2026-09-10T16:30:00Z")).await;
    let banner = extract(&html, "class=\"as-of\"", "<main");
    assert!(
        banner.contains("10 Sep 2026 16:30:00 UTC") && banner.contains("Back to live"),
        "{banner}"
    );
    assert!(!html.contains("/rpc/write-paragraph"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_current_page_has_no_history_banner() {
    let site = Site::start().await;
    assert!(!site.page("cora", OVERVIEW).await.contains("Back to live"));
}

#[tokio::test(flavor = "multi_thread")]
async fn an_invalid_time_is_reported() {
    let site = Site::start().await;
    let html = site.page("cora", &format!("{OVERVIEW}?at=now-3h")).await;
    assert!(html.contains("Showing live data.") && !html.contains("Back to live"));
}

#[tokio::test(flavor = "multi_thread")]
async fn every_script_has_a_nonce() {
    let site = Site::start().await;
    let html = site.page("cora", OVERVIEW).await;
    let scripts = html.matches("<script").count();
    assert_eq!(
        html.matches("<script nonce=").count()
            + html.matches("<script type=\"module\" nonce=").count(),
        scripts,
        "{html}"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn the_sign_in_page_has_a_plain_form() {
    let site = Site::start().await;
    let html = site.page("cora", "/sign-in?next=/i/lock-convoy").await;
    let form = extract(&html, "<form method=\"post\" action=\"/rpc/sign-in\"", "</form>");
    assert!(
        form.contains("name=\"next\" value=\"/i/lock-convoy\"")
            && form.contains("type=\"password\""),
        "{form}"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_join_link_asks_for_a_name_only() {
    let site = Site::start().await;
    let (cora, slug) = (site.engine.access.impersonate("cora").await.unwrap(), Slug(SLUG.into()));
    let link = site.engine.members.create_join_link(&cora, &slug, Role::Reader, 1).await.unwrap();
    let secret = format!("value=\"{}\"", link.address.trim_start_matches("/join/"));
    let html = site.page("", &link.address).await;
    let form = extract(&html, "<form method=\"post\" action=\"/rpc/join\"", "</form>");
    assert!(form.contains(&secret) && form.matches("<label").count() == 1, "{form}");
}
