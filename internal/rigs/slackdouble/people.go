package slackdouble

import (
	"slices"
	"time"
)

func (d *Double) listGroups(*call) object {
	list := []any{}
	for _, g := range d.opts.Groups {
		list = append(list, object{"id": g.ID, "team_id": teamID, "is_usergroup": true, "name": g.Handle, "handle": g.Handle, "user_count": len(g.Users)})
	}
	return object{"ok": true, "usergroups": list}
}

func (d *Double) groupUsers(c *call) object {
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
		"profile": object{"display_name": u.Name, "real_name": u.Name},
	}
	if u.Enterprise != "" {
		user["enterprise_user"] = object{"id": u.ID, "enterprise_id": u.Enterprise, "teams": []string{u.team()}}
	}
	return object{"ok": true, "user": user}
}
