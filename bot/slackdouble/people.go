package slackdouble

import (
	"slices"
	"time"
)

func (d *Double) listGroups(c *call) object {
	if d.opts.FreePlan {
		return fail("plan_upgrade_required")
	}
	list := []any{}
	for _, g := range d.opts.Groups {
		if g.Disabled && !c.flag("include_disabled") {
			continue
		}
		o := object{"id": g.ID, "team_id": teamID, "is_usergroup": true, "name": g.Handle, "handle": g.Handle, "user_count": len(g.Users), "date_delete": 0}
		if g.Disabled {
			o["date_delete"] = d.opts.Stamp().Unix()
		}
		if c.flag("include_users") {
			o["users"] = append([]string{}, g.Users...)
		}
		list = append(list, o)
	}
	return object{"ok": true, "usergroups": list}
}

func (d *Double) groupUsers(c *call) object {
	if d.opts.FreePlan {
		return fail("plan_upgrade_required")
	}
	i := slices.IndexFunc(d.opts.Groups, func(g Group) bool { return g.ID == c.args["usergroup"] })
	if i < 0 {
		return fail("no_such_subteam")
	}
	return object{"ok": true, "users": d.opts.Groups[i].Users}
}

func (d *Double) userInfo(c *call) object {
	u, known := d.users[c.args["user"]]
	if !known {
		return fail("user_not_found")
	}
	zone, err := time.LoadLocation(u.Zone)
	if err != nil {
		zone = time.UTC
	}
	at := d.opts.Stamp().In(zone)
	short, offset := at.Zone()
	user := object{
		"id": u.ID, "team_id": u.team(), "name": u.Name, "real_name": u.Name, "tz": zone.String(), "tz_label": short, "tz_offset": offset,
		"profile": object{"display_name": u.Name, "real_name": u.Name}, "deleted": u.Deactivated,
	}
	if u.Enterprise != "" {
		user["enterprise_user"] = object{"id": u.ID, "enterprise_id": u.Enterprise, "teams": []string{u.team()}}
	}
	return object{"ok": true, "user": user}
}
