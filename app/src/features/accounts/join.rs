//! The page behind an invite link. A newcomer enters a name; an account or a guest of the incident
//! continues under their own.

use super::sign_in::{name_field, session_form};
use crate::api::account::{Join, find_joining_name, preview_invitation};
use crate::format::role_word;
use crate::layout::site::PlainFrame;
use crate::ui::error::FormError;
use crate::ui::field::hidden;
use crate::ui::reactive::resource;
use crate::ui::submission::Submission;
use leptos::prelude::*;
use leptos_router::hooks::use_params_map;
use service_types::error::ApiError;
use service_types::records::InvitationPreview;

#[component]
pub fn JoinPage() -> impl IntoView {
    let params = use_params_map();
    let secret = move || params.read().get("secret").unwrap_or_default();
    let invitation = resource(secret, |secret| async move {
        let preview = preview_invitation(secret.clone()).await?;
        Ok::<_, ApiError>((preview, find_joining_name(secret).await?))
    });
    let content = move || {
        let secret = secret();
        Suspend::new(async move {
            match invitation.await {
                Ok((invitation, known_name)) => join_form(&secret, invitation, known_name),
                Err(error) => unusable_link(error),
            }
        })
    };
    view! {
        <PlainFrame title="Join">
            <section class="card card-body stack welcome">
                <Transition>{content}</Transition>
            </section>
        </PlainFrame>
    }
}

fn join_form(secret: &str, invitation: InvitationPreview, known_name: Option<String>) -> AnyView {
    let InvitationPreview { title, role, invited_by } = invitation;
    let access = format!("Guests get {} access. ", role_word(role));
    let inviter = format!("{invited_by} invited you to");
    let sign_in = format!("/sign-in?next=/join/{secret}");
    let controls = match known_name {
        Some(name) => {
            view! { <button class="button primary" autofocus>"Continue as " {name}</button> }
                .into_any()
        }
        None => view! {
            {name_field("Your name", true)}
            <button class="button primary">"Join as a guest"</button>
            <p class="meta">{access} <a class="link" href=sign_in>"Sign in instead"</a></p>
        }
        .into_any(),
    };
    let fields = (hidden("secret", secret), controls).into_any();
    view! {
        <div>
            <p class="meta">{inviter}</p>
            <h1>{title}</h1>
        </div>
        {session_form(Submission::to::<Join>(), fields)}
    }
    .into_any()
}

fn unusable_link(error: ApiError) -> AnyView {
    view! {
        <h1>"This invite link does not work"</h1>
        <FormError error=Some(error)/>
        <a class="button" href="/sign-in">"Sign in"</a>
    }
    .into_any()
}
