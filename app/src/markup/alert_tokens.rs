//! Writes Alertmanager's configuration for a new alert token, and describes the existing tokens.

use crate::markup::fragments::ListedAlertToken;
use crate::markup::html::{Html, html};
use evidence::time::Micros;
use leptos_router::location::Url;
use service_types::records::{AlertTokenInfo, IssuedAlertToken};

const TEST_COMMAND: &str =
    "amtool alert add alertname=InquestTest severity=info --alertmanager.url=http://localhost:9093";
/// The beginnings of hosts that another machine or a container cannot reach.
const LOCAL_HOSTS: [&str; 6] = ["127.", "0.0.0.0", "localhost:", "localhost/", "[::1]", "[::]"];

pub(crate) fn draw_steps(token: &IssuedAlertToken) -> Html {
    html! {
        h2 { "1. Add this to alertmanager.yml, and reload Alertmanager" }
        (draw_copy_field("configuration", &write_configuration(token)))
        @if is_local(&token.server_url) {
            p {
                "This " code { "url" } " works only on Inquest's own machine. If Alertmanager "
                "runs elsewhere or in a container, replace its host with one that Alertmanager can "
                "reach, and let Inquest listen there with " code { "--listen" } "."
            }
        }
        h2 { "2. Check " code { "group_by" } }
        p {
            "Each group of alerts becomes one incident. List the labels that name an environment "
            "or a service in your alerts. Leave out " code { "alertname" } " and "
            code { "instance" } ", or one outage opens several incidents."
        }
        h2 { "3. Send a test alert" }
        p { "It opens an incident here, and reaches none of your other receivers." }
        (draw_copy_field("command", TEST_COMMAND))
    }
}

fn draw_copy_field(what: &str, text: &str) -> Html {
    html! {
        div class="stack tight" role="group" aria-label=(what) {
            pre class="code" { (text) }
            p { button type="button" class="button" data-copy=(text) { "Copy " (what) } }
        }
    }
}

/// Alertmanager uses the top route's receiver only for alerts that match no route below it. So
/// without the last route, the route to Inquest would end the pages that rely on that receiver.
///
/// The token's name is the sender, which keeps the incidents of two clusters apart, and lets a new
/// token of the same name continue those of the old one.
fn write_configuration(token: &IssuedAlertToken) -> String {
    let IssuedAlertToken { secret, info, server_url, .. } = token;
    let sender = Url::escape(&info.name);
    format!(
        r#"route:
  routes:
    # Put these two before your own routes.
    - receiver: inquest
      matchers: ['alertname="InquestTest"']
      group_wait: 0s
    - receiver: inquest
      matchers: ['alertname!~"Watchdog|InfoInhibitor"']
      group_by: [cluster, env, namespace, service]
      group_wait: 30s
      group_interval: 1m
      continue: true
    # Put this after them, or your default receiver gets no alerts.
    - {{}}
receivers:
  - name: inquest
    webhook_configs:
      - url: {server_url}/api/v1/webhooks/alertmanager?sender={sender}
        send_resolved: true
        max_alerts: 1000
        http_config:
          authorization:
            credentials: {secret}
"#
    )
}

fn is_local(server_url: &str) -> bool {
    let host = server_url.split_once("://").map_or(server_url, |(_, rest)| rest);
    LOCAL_HOSTS.iter().any(|local| format!("{host}/").starts_with(local))
}

pub(crate) fn describe_token(token: AlertTokenInfo) -> ListedAlertToken {
    let lifetime = match token.pauses {
        None => "Never expires",
        Some(_) => "Paused until you sign in again",
    };
    let first_look = if token.runs_first_pass { " · Starts a first look" } else { "" };
    let last_use = match (token.last_used.map(Micros::day_time), token.failed_with) {
        (None, _) => "No notification has arrived yet.".to_owned(),
        (Some(time), None) => format!("The last notification arrived on {time} UTC."),
        (Some(time), Some(status)) => format!(
            "The last notification failed with status {status} on {time} UTC. \
             Alertmanager's log has the cause."
        ),
    };
    ListedAlertToken {
        is_delivering: token.last_used.is_some() && token.failed_with.is_none(),
        id: token.id,
        name: token.name,
        terms: format!("{lifetime}{first_look}"),
        last_use,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_url_of_this_machine_is_local() {
        for url in ["http://127.0.0.1:3000", "http://localhost", "http://[::]:80"] {
            assert!(is_local(url), "{url}");
        }
        for url in ["https://inquest.example", "http://10.0.0.7:3000", "http://localhost.example"] {
            assert!(!is_local(url), "{url}");
        }
    }
}
