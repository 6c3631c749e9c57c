//! Shows and changes who can see an incident.

use super::dialogs::name_of;
use crate::api::people::SetVisibility;
use crate::ui::dialog::{Dialog, DialogForm, DialogRequest, dialog_button};
use crate::ui::field::hidden;
use crate::ui::icon::{Icon, icon};
use crate::ui::submission::Submission;
use leptos::prelude::*;

pub(super) fn visibility_notice(is_private: bool, can_manage: bool) -> AnyView {
    let (symbol, text, change) = if is_private {
        (Icon::Lock, "Private: only these members can see the incident. ", "Make visible")
    } else {
        (Icon::People, "Every account can see this incident. ", "Make private")
    };
    let change = can_manage.then(|| dialog_button(change, "link", "visibility", &[]));
    view! { <div class="notice neutral">{icon(symbol)} <p>{text} {change}</p></div> }.into_any()
}

pub(super) fn change_visibility(request: &DialogRequest<'_>) -> Dialog {
    if request.state.is_private() { make_visible() } else { make_private(request) }
}

fn make_private(request: &DialogRequest<'_>) -> Dialog {
    let members: Vec<_> = request.state.members.keys().map(|id| name_of(request, id)).collect();
    let action = Submission::to::<SetVisibility>();
    let form = view! {
        <DialogForm action name="visibility" submit="Make private">
            {hidden("private", true)}
            <p><b>"These members keep access: "</b> {members.join(", ")}</p>
            <p>
                "Everyone else loses access, including administrators. "
                "Existing invite links and chat notifications stop."
            </p>
        </DialogForm>
    };
    Dialog::new("Make the incident private", form)
}

fn make_visible() -> Dialog {
    let action = Submission::to::<SetVisibility>();
    let form = view! {
        <DialogForm action name="visibility" submit="Make visible" danger=true>
            {hidden("private", false)}
            <p>"Every account will be able to read and export the incident's whole history."</p>
        </DialogForm>
    };
    Dialog::new("Make the incident visible", form)
}
